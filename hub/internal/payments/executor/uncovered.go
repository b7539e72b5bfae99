package executor

import (
	"context"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// runUncovered rejects the hold of a late refund in its place's stead, if its account no longer has all of its money. A hold that an
// earlier delivery may have sent is verified like any contested rejection, and the next attempt then opens the receivable.
func (d *delivery) runUncovered(ctx context.Context, planned []*payment.Operation) (Verdict, error) {
	i := slices.IndexFunc(planned, func(o *payment.Operation) bool {
		return o.Kind == payment.Hold && o.Leg == payment.PayerLeg && o.State == payment.Open && o.ClaimedBy(d.Step)
	})
	if i < 0 {
		return d.runOperations(ctx, planned)
	}
	lacking, err := d.uncovered(ctx)
	if err != nil {
		return d.wait(nil, recountBackoff, "what is left of the original payment cannot be counted"), nil
	}
	if !lacking.IsPositive() {
		return d.runOperations(ctx, planned)
	}
	reason := lacking.String() + " of the original payment has left the account, and becomes a receivable"
	rejection := rail.Result{Code: contract.CodeInsufficientFunds, Reason: reason}
	rejected := result(planned[i], payment.FoundRejected, rejection)
	return d.again(payment.Report{Results: []payment.Result{*rejected}, Debts: payment.Debts{Uncovered: lacking}}), nil
}

// uncovered returns the part of the payer's debit that its account must neither pay nor owe, and that is no receivable yet.
func (d *delivery) uncovered(ctx context.Context) (money.Amount, error) {
	if d.Receivables == nil || !payment.MayBeUncovered(d.payment) {
		return money.Amount{}, nil
	}
	allowed, err := d.Receivables.MayLeaveUncovered(ctx, d.payment.Leg(payment.PayerLeg))
	if !allowed || err != nil {
		return money.Amount{}, err
	}
	return d.safeguards.Lacking(ctx, d.payment.Terms)
}
