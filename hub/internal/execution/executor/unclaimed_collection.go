package executor

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// verifyCollection is verify for a failed collection under rules without claims. If it succeeds late, operators may have credited its
// money from a statement meanwhile. That payment then keeps the money, and this one stays ABORTED.
func verifyCollection(ctx context.Context, d *delivery, o *payment.Operation, answer rail.Result) *payment.Result {
	if answer.State != rail.Done {
		return d.verify(o, answer)
	}
	p := d.payment
	receipt := cmp.Or(answer.ProviderReference, o.ProviderReference)
	if o.Notice != nil {
		receipt = cmp.Or(o.Notice.Receipt, receipt)
	}
	other, err := d.safeguards.ClaimLateReceipt(ctx, p.PlaceOf(o), p.Terms.TransactionID, receipt, p.Leg(o.Leg).Amount)
	if err != nil {
		d.warn("the receipt of a late collection cannot be checked", "error", err)
		return nil
	}
	if other == p.Terms.TransactionID {
		return d.verify(o, answer)
	}
	d.warn("a failed collection has succeeded late, and an incoming payment already has its money", "creditedBy", other)
	return result(o, payment.FoundUnchanged, rail.Result{Reason: "the incoming payment " + other + " has its money"})
}
