package executor

import (
	"context"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// runUncovered rejects the hold of a late refund in its place's stead, if suspense no longer has all of its money. A hold that an earlier
// delivery may have sent is verified like any contested rejection, and the next attempt then opens the receivable.
func (d *delivery) runUncovered(ctx context.Context, planned []*payment.Operation) (Verdict, error) {
	i := slices.IndexFunc(planned, func(o *payment.Operation) bool {
		return o.Kind == payment.Hold && o.Leg == payment.PayerLeg && o.State == payment.Open && o.ClaimedBy(d.Step)
	})
	if i < 0 || d.Receivables == nil {
		return d.runOperations(ctx, planned)
	}
	allowed, formatErr := d.Receivables.Allowed(ctx)
	lacking, err := d.safeguards.Lacking(ctx, d.payment.Terms)
	if formatErr != nil || err != nil {
		return d.wait(nil, recountBackoff, "what is left of the original payment in suspense cannot be counted"), nil
	}
	if !allowed || !lacking.IsPositive() {
		return d.runOperations(ctx, planned)
	}
	rejection := rail.Result{Code: contract.CodeInsufficientFunds, Reason: lacking.String() + " of the refund has left suspense"}
	if d.payment.Leg(payment.PayerLeg).Escrow {
		rejection.Reason = lacking.String() + " of the payment has left escrow"
	}
	rejection.Reason += ", and becomes a receivable"
	rejected := result(planned[i], payment.FoundRejected, rejection)
	return d.again(payment.Report{Results: []payment.Result{*rejected}, Debts: payment.Debts{Uncovered: lacking}}), nil
}
