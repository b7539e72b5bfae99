package archive

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

// RetryOf returns the batch that has paid the row of an old payment to the same payee again, or "". The engine has the retries of a
// batch only for as long as that batch.
func (a *Archive) RetryOf(ctx context.Context, p *payment.Payment) (string, error) {
	if p.Terms.BatchID == "" || !a.IsOld(p) {
		return "", nil
	}
	filter := ops.TransferFilter{
		Tenant: p.Terms.Tenant, PayeeID: p.Leg(payment.PayeeLeg).Party.ID, States: []string{string(contract.Committed)},
		Started: ops.Period{From: p.History.AcceptedAt},
	}
	if filter.PayeeID == "" {
		return "", nil
	}
	for page := (ops.Page{}); ; {
		later, err := a.store.Transfers(ctx, filter, page)
		if err != nil {
			return "", unavailable(err)
		}
		for _, t := range later.Items {
			isRetry := t.Payment != nil && slices.Contains(t.Payment.Terms.RetryOf, p.Terms.TransactionID)
			if isRetry && !payment.ReturnedInFull(t.Payment) {
				return t.Payment.Terms.BatchID, nil
			}
		}
		if page.After = later.Next; page.After == "" {
			return "", nil
		}
	}
}
