package executor

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// runCovered runs some operations, unless they hold money for a late refund that its accounts no longer have. It rejects those holds in
// their places' stead. One that an earlier delivery may have sent is verified like any contested rejection, and the next attempt then
// opens the receivable.
func (d *delivery) runCovered(ctx context.Context, planned []*payment.Operation) (Verdict, error) {
	var report payment.Report
	for _, o := range planned {
		if o.Kind != payment.Hold || o.State != payment.Open || !o.ClaimedBy(d.Step) {
			continue
		}
		lacking, err := d.uncovered(ctx, o.Leg)
		if err != nil {
			return d.wait(nil, recountBackoff, "what is left of the original payment cannot be counted"), nil
		}
		if lacking.IsPositive() {
			rejectUncovered(&report, o, lacking)
		}
	}
	if len(report.Results) > 0 {
		return d.again(report), nil
	}
	return d.runOperations(ctx, planned)
}

func rejectUncovered(report *payment.Report, hold *payment.Operation, lacking money.Amount) {
	reason := lacking.String() + " of the original payment has left the account, and becomes a receivable"
	rejected := result(hold, payment.FoundRejected, rail.Result{Code: contract.CodeInsufficientFunds, Reason: reason})
	report.Results = append(report.Results, *rejected)
	if hold.Leg == payment.PayerLeg {
		report.Uncovered = lacking
		return
	}
	if report.UncoveredShares == nil {
		report.UncoveredShares = map[string]money.Amount{}
	}
	report.UncoveredShares[hold.Leg] = lacking
}

// uncovered returns the part of a debit that its account must neither pay nor owe, and that is no receivable yet.
func (d *delivery) uncovered(ctx context.Context, debit string) (money.Amount, error) {
	if d.Receivables == nil || !payment.MayBeUncovered(d.payment, debit) {
		return money.Amount{}, nil
	}
	return d.safeguards.Lacking(ctx, d.payment.Terms, debit)
}
