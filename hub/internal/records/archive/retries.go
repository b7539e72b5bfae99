package archive

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// RetryOf returns the batch that has paid the row of an old payment again, or "". The engine has the retries of a batch only for as long
// as that batch.
func (a *Archive) RetryOf(ctx context.Context, p *payment.Payment) (string, error) {
	if p.Terms.BatchID == "" || !a.IsOld(p) {
		return "", nil
	}
	later := ops.BatchFilter{Tenant: p.Terms.Tenant, Started: ops.Period{From: p.History.AcceptedAt}}
	for page := (ops.Page{}); ; {
		batches, err := ops.NewBatches(a.store).List(ctx, later, page)
		if err != nil {
			return "", unavailable(err)
		}
		for _, b := range batches.Items {
			if b.Order.Retry == nil || !slices.Contains(b.Order.Retry.Of, p.Terms.BatchID) {
				continue
			}
			if isPaid, err := a.paysAgain(ctx, b.Order.ID, p); isPaid || err != nil {
				return b.Order.ID, err
			}
		}
		if page.After = batches.Next; page.After == "" {
			return "", nil
		}
	}
}

// paysAgain reports whether a batch has paid the row of a payment. It may have corrected the payee.
func (a *Archive) paysAgain(ctx context.Context, batch string, p *payment.Payment) (bool, error) {
	isRetry := func(t ops.Transfer) bool {
		return slices.Contains(t.Payment.Terms.RetryOf, p.Terms.TransactionID) && !payment.ReturnedInFull(t.Payment)
	}
	paid := ops.TransferFilter{BatchID: batch, States: []string{string(contract.Committed)}}
	for page := (ops.Page{}); ; {
		rows, err := a.store.Transfers(ctx, paid, page)
		if err != nil {
			return false, unavailable(err)
		}
		if slices.ContainsFunc(rows.Items, isRetry) {
			return true, nil
		}
		if page.After = rows.Next; page.After == "" {
			return false, nil
		}
	}
}
