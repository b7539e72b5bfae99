package safeguards

import (
	"context"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/executor"
)

// Accounts has the accounts that the tenants keep for the hub, by tenant.
type Accounts map[string]ownAccounts

type ownAccounts struct {
	// suspense and loanCents are by currency.
	suspense, loanCents      map[string]string
	reserved, escrow, income []string
}

// AccountsOf reads the tenants' settings.
func AccountsOf(tenants []tenant.Tenant) Accounts {
	all := Accounts{}
	for _, t := range tenants {
		all[t.ID] = ownAccounts{
			suspense: t.SuspenseAccounts, loanCents: t.LoanCentsAccounts, escrow: t.EscrowAccounts,
			reserved: slices.Collect(maps.Values(t.SuspenseAccounts)), income: slices.AppendSeq(t.FeeAccounts(), maps.Values(t.LoanCentsAccounts)),
		}
	}
	return all
}

// Suspense returns a tenant's suspense account for a currency; empty if it has none.
func (a Accounts) Suspense(tenant string, currency money.Currency) string {
	return a[tenant].suspense[string(currency)]
}

// IsInternal reports whether an account has a tenant's income or its money in suspense, so that no incoming payment may name it.
func (a Accounts) IsInternal(tenant, account string) bool {
	return a.isIncome(tenant, account) || account != "" && slices.Contains(a[tenant].reserved, account)
}

func (a Accounts) isIncome(tenant, account string) bool {
	return account != "" && slices.Contains(a[tenant].income, account)
}

// ForExecutor returns the executor's lookups.
func (a Accounts) ForExecutor() executor.OwnAccounts {
	return executor.OwnAccounts{
		Suspense: a.Suspense, Income: a.isIncome,
		Reserved: func(tenant, account string) bool { return slices.Contains(a[tenant].reserved, account) },
		Escrow:   func(tenant, account string) bool { return slices.Contains(a[tenant].escrow, account) },
		LoanCents: func(_ context.Context, tenant string, currency money.Currency) (string, error) {
			return a[tenant].loanCents[string(currency)], nil
		},
	}
}
