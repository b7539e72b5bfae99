package server

import (
	"context"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/hub/internal/orders/returns"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/hub/internal/rules/velocity"
)

// newExecutor returns the executor of the money tasks of all tenants.
func newExecutor(h *Host, systems systemsByTenant) *executor.Executor {
	reserved, escrow := map[string][]string{}, map[string][]string{}
	for _, t := range h.Hub.Tenants {
		escrow[t.ID] = t.EscrowAccounts
		reserved[t.ID] = slices.Collect(maps.Values(t.SuspenseAccounts))
	}
	e := executor.New(systems, h.Client, safeguards{host: h, barrier: restored.NewRestoreBarrier(h.Client)})
	e.Retention, e.Log, e.Clock = h.Engine.Idempotency.Retention, h.log, h.now
	e.Screen = newScreener(h).Screen
	e.Suspense = suspenseAccounts(h.Hub.Tenants)
	e.Reserved = func(tenant, account string) bool { return slices.Contains(reserved[tenant], account) }
	e.Income = ownAccounts(h, incomeAccounts)
	e.Escrow = func(tenant, account string) bool { return slices.Contains(escrow[tenant], account) }
	e.AccountAttributes = listedAttributes(h)
	tallies := velocity.Tallies{Engine: h.Client, Heads: &velocity.Heads{}, Retention: e.Retention}
	e.Tally = func(r contract.TallyRequest) (executor.Tally, error) { return tallies.Parse(r) }
	e.Engine = h.Client
	e.LoanCents = loanCentsAccounts(h)
	e.BookReturn = newReturns(h, inbox.New(h.Client)).Book
	debtors := &returns.Debtors{Read: h.archive.Debts, Now: h.now, Log: h.log}
	e.Receivables = returns.Collector{Engine: h.Client, Refunds: h.refunds, Debtors: debtors}
	return e
}

// ownAccounts returns whether an account is among those that list returns for its tenant.
func ownAccounts(h *Host, list func(config.Tenant) []string) func(tenant, account string) bool {
	accounts := map[string][]string{}
	for _, t := range h.Hub.Tenants {
		accounts[t.ID] = list(t)
	}
	return func(tenant, account string) bool { return account != "" && slices.Contains(accounts[tenant], account) }
}

// incomeAccounts lists the accounts that get a tenant's fees and the cents of its loans.
func incomeAccounts(t config.Tenant) []string {
	return slices.AppendSeq(t.FeeAccounts(), maps.Values(t.LoanCentsAccounts))
}

// suspenseAccounts returns the lookup of a tenant's suspense account for a currency.
func suspenseAccounts(tenants []config.Tenant) func(string, money.Currency) string {
	accounts := map[string]map[string]string{}
	for _, t := range tenants {
		accounts[t.ID] = t.SuspenseAccounts
	}
	return func(tenant string, currency money.Currency) string { return accounts[tenant][string(currency)] }
}

// loanCentsAccounts returns the lookup of a tenant's account for the cents of loans.
func loanCentsAccounts(h *Host) func(context.Context, string, money.Currency) (string, error) {
	accounts := map[string]map[string]string{}
	for _, t := range h.Hub.Tenants {
		accounts[t.ID] = t.LoanCentsAccounts
	}
	return func(ctx context.Context, tenant string, currency money.Currency) (string, error) {
		return accounts[tenant][string(currency)], nil
	}
}
