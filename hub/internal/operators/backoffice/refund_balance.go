package backoffice

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// addBalance sets Refunded and Refundable.
func (a *transferAPI) addBalance(ctx context.Context, record *paymentRecord, t ops.Transfer) error {
	if t.Payment.CheckAdjustable() != nil || len(t.Payment.Legs) == 0 {
		record.addBalanceWithoutLegs(t)
		return nil
	}
	l, err := a.store.LineageOf(ctx, t.Payment)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	refundable, err := a.payments.MostRefundable(ctx, t)
	if err != nil { // The engine cannot be read, so the store's lineage is the best that is known.
		refundable = l.Most(lineage.Request{Kind: lineage.Refund}, lineage.Policy{})
	}
	record.Refunded, record.Refundable = unlessZero(l.Refunded()), unlessZero(refundable)
	return nil
}

// refundedOf returns the sum of a payment's COMMITTED refunds. It is empty if that is zero.
func refundedOf(ctx context.Context, store *ops.Store, t ops.Transfer) (string, error) {
	if t.Payment.CheckAdjustable() != nil {
		refunds, err := refundsOf(ctx, store, t)
		record := paymentRecord{Refunds: refunds}
		record.addBalanceWithoutLegs(t)
		return record.Refunded, err
	}
	l, err := store.LineageOf(ctx, t.Payment)
	if err != nil {
		return "", err
	}
	return unlessZero(l.Refunded()), nil
}

// addBalanceWithoutLegs sets Refunded and Refundable for a payment without legs, which has no lineage. A refund that is not ABORTED
// reserves its amount.
func (r *paymentRecord) addBalanceWithoutLegs(t ops.Transfer) {
	left, err := money.Parse(t.Amount, t.Currency)
	if err != nil {
		return
	}
	refunded, allowed := money.Amount{Currency: left.Currency}, t.State == string(contract.Committed) && !t.Imported
	for _, refund := range r.Refunds {
		if refund.State == contract.Aborted {
			continue
		}
		amount, err := money.Parse(refund.Amount, t.Currency)
		allowed = allowed && err == nil
		left.Minor -= amount.Minor
		if refund.State == contract.Committed {
			refunded.Minor += amount.Minor
		}
	}
	if r.Refunded = unlessZero(refunded); allowed {
		r.Refundable = unlessZero(left)
	}
}
