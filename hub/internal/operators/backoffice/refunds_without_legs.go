package backoffice

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
)

// addBalanceWithoutLegs sets Refunded and Refundable for a payment without legs. A refund that is not ABORTED reserves its amount.
func (r *paymentRecord) addBalanceWithoutLegs(t ops.Transfer) {
	left, err := money.Parse(t.Amount, t.Currency)
	if err != nil {
		return
	}
	refunded, allowed := money.Amount{Currency: left.Currency}, t.State == string(contract.Committed)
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

func refundedWithoutLegs(ctx context.Context, store *ops.Store, t ops.Transfer) (_ string, err error) {
	var record paymentRecord
	record.Refunds, err = refundsOf(ctx, store, t)
	record.addBalanceWithoutLegs(t)
	return record.Refunded, err
}
