package server

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/inbox"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/internal/payments/executor"
	"github.com/payhub/payhub/hub/internal/payments/places"
	"github.com/payhub/payhub/hub/internal/payments/restored"
	"github.com/payhub/payhub/hub/internal/payments/returns"
	"github.com/payhub/payhub/hub/internal/server/config"
	"github.com/payhub/payhub/internal/payment"
)

// newExecutor returns the executor of the money tasks of all tenants.
func newExecutor(h *Host, systems systemsByTenant) *executor.Executor {
	reserved := map[string][]string{}
	for _, t := range h.Hub.Tenants {
		reserved[t.ID] = slices.Collect(maps.Values(comparedSuspense(t)))
	}
	e := executor.New(systems, h.Client, safeguards{host: h, barrier: restored.NewRestoreBarrier(h.Client)})
	e.Retention, e.Log = h.Engine.Idempotency.Retention, h.log
	e.Screen = newScreener(h).Screen
	e.Suspense = suspenseAccounts(h.Hub.Tenants)
	e.Reserved = func(tenant, account string) bool { return slices.Contains(reserved[tenant], account) }
	e.LoanCents = loanCentsAccounts(h)
	e.BookReturn = newReturns(h, inbox.New(h.Client)).Book
	e.Receivables = returns.Collector{Engine: h.Client, Refunds: h.refunds}
	return e
}

// suspenseAccounts returns the lookup of a tenant's suspense account for a currency.
func suspenseAccounts(tenants []config.Tenant) func(string, money.Currency) string {
	accounts := map[string]map[string]string{}
	for _, t := range tenants {
		accounts[t.ID] = t.SuspenseAccounts
	}
	return func(tenant string, currency money.Currency) string { return accounts[tenant][string(currency)] }
}

// loanCentsAccounts returns the lookup of a tenant's account for the cents of loans. It finds none until every node can read that leg.
func loanCentsAccounts(h *Host) func(context.Context, string, money.Currency) (string, error) {
	accounts := map[string]map[string]string{}
	for _, t := range h.Hub.Tenants {
		accounts[t.ID] = t.LoanCentsAccounts
	}
	return func(ctx context.Context, tenant string, currency money.Currency) (string, error) {
		account := accounts[tenant][string(currency)]
		if account == "" {
			return "", nil
		}
		if raised, err := h.Client.WritesFormat(ctx, intake.CorrectionFormat); !raised {
			return "", err
		}
		return account, nil
	}
}

func newReturns(h *Host, box *inbox.Inbox) returns.Service {
	return returns.Service{
		Engine: h.Client, Refunds: h.refunds, Archive: h.archive, Receive: box.Receive,
		Decide: func(ctx context.Context, key string, d contract.InboxDecision) error {
			if _, _, err := box.Decide(ctx, key, d); !errors.Is(err, inbox.ErrNotWaiting) {
				return err
			}
			return nil
		},
		Rail: func(at payment.Place) (*places.Configured, error) { return findRail(h, at) },
		Changed: func(ctx context.Context, p *payment.Payment) error {
			return batch.RecordChange(ctx, h.Client, endedPayment(p.Terms))
		},
		Reinstated: func(ctx context.Context, p *payment.Payment) error {
			return rowChanged(ctx, h.Client, endedPayment(p.Terms))
		},
	}
}
