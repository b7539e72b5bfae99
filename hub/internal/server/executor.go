package server

import (
	"context"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/inbox"
	"github.com/payhub/payhub/hub/internal/payments/executor"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/internal/payments/restored"
	"github.com/payhub/payhub/hub/internal/payments/returns"
	"github.com/payhub/payhub/internal/payment"
)

// newExecutor returns the executor of the money tasks of all tenants.
func newExecutor(h *Host, systems systemsByTenant) *executor.Executor {
	suspense := map[string]map[string]string{}
	for _, t := range h.Hub.Tenants {
		suspense[t.ID] = t.SuspenseAccounts
	}
	refunds := refund.New(h.Client, nil, nil, time.Now)
	return &executor.Executor{
		Systems: systems, Journals: h.Client, Retention: h.Engine.Idempotency.Retention, Log: h.log,
		Screen:   newScreener(h).Screen,
		Suspense: func(tenant string, currency money.Currency) string { return suspense[tenant][string(currency)] },
		// A connector has no operations store, so the late refund of an expired payment always needs an operator.
		Recovered:  func(ctx context.Context, accepted time.Time) error { return restored.Check(ctx, h.Client, accepted) },
		Recount:    refunds.Recount,
		BookReturn: returns.Service{Engine: h.Client, Refunds: refunds, Receive: inbox.New(h.Client).Receive}.Book,
		WhyNotSend: func(ctx context.Context, row payment.Terms) (string, error) {
			return batch.WhyNotSend(ctx, h.Client, row.Tenant, row.BatchID, row.TransactionID, row.RetryOf)
		},
		Reopened: func(ctx context.Context, p *payment.Payment) error {
			t := p.Terms
			ended := contract.EndedPayment{
				TransactionID: t.TransactionID, Tenant: t.Owner(), PayeeTenant: t.PayeeTenant, CorrelationID: t.CorrelationID,
			}
			// A caller is called back once for each change, and each reopening is one.
			return paymentChanged(ctx, h.Client, ended, contract.Change(p.History.Reopened))
		},
	}
}
