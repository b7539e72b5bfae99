package executor

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// runCovered runs some operations, unless one holds money for a late refund that its account no longer has. It rejects that hold in its
// place's stead. One that an earlier delivery may have sent is verified like any contested rejection, and the next attempt then opens
// the receivable.
func (d *delivery) runCovered(ctx context.Context, planned []*payment.Operation) (Verdict, error) {
	for _, o := range planned {
		if o.Kind != payment.Hold || o.State != payment.Open || !o.ClaimedBy(d.Step) {
			continue
		}
		lacking, err := d.uncovered(ctx, o.Leg)
		if err != nil {
			return d.wait(nil, recountBackoff, "what is left of the original payment cannot be counted"), nil
		}
		if lacking.IsPositive() {
			return d.again(rejectUncovered(o, lacking)), nil
		}
	}
	return d.runOperations(ctx, planned)
}

func rejectUncovered(hold *payment.Operation, lacking money.Amount) payment.Report {
	reason := lacking.String() + " of the original payment has left the account, and becomes a receivable"
	rejected := result(hold, payment.FoundRejected, rail.Result{Code: contract.CodeInsufficientFunds, Reason: reason})
	report := payment.Report{Results: []payment.Result{*rejected}, Debts: payment.Debts{Uncovered: lacking}}
	if hold.Leg != payment.PayerLeg {
		report.UncoveredDebit = hold.Leg
	}
	return report
}

// uncovered returns the part of a debit that its account must neither pay nor owe, and that is no receivable yet.
func (d *delivery) uncovered(ctx context.Context, debit string) (money.Amount, error) {
	if d.Receivables == nil || !payment.MayBeUncovered(d.payment, debit) {
		return money.Amount{}, nil
	}
	allowed, err := d.Receivables.MayLeaveUncovered(ctx, d.payment.Leg(debit))
	if !allowed || err != nil {
		return money.Amount{}, err
	}
	return d.safeguards.Lacking(ctx, d.payment.Terms, debit)
}
