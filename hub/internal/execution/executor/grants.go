package executor

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

const reasonCreditOnlyEnd = "the account's system takes only credits, so it has no balance, and a grant's money could not come back"

// needsSettlement reports whether the final state of a payment may concern a named grant, or the staff.
func needsSettlement(p *payment.Payment) bool {
	return payment.ConcernsGrants(p) || payment.FailedStartNeedsStaff(p)
}

// settleGrants does what the final state of a payment means for named grants, and reports a failed start. It is idempotent.
//
// It runs in the settlement, and only once the journal has that state. Of a refund and a granted payment that end at the same time, each
// is therefore stored before it reads the other, and at least one of them sees both.
func (d *delivery) settleGrants(ctx context.Context) error {
	p := d.payment
	if d.step != contract.StepSettle || p.History.Final == "" {
		return nil
	}
	if payment.FailedStartNeedsStaff(p) {
		status := p.Status()
		reason := fmt.Sprintf("the start %q could not pay %s %s from the account %s, with %s: %s",
			p.Terms.Start.Name, p.Terms.Amount.Value, p.Terms.Amount.Currency, p.Terms.Payer.ID, status.Code, status.Reason)
		if err := d.safeguards.OpenException(ctx, p, MessageStartFailed, reason); err != nil {
			return err
		}
	}
	if !payment.ConcernsGrants(p) {
		return nil
	}
	return d.safeguards.TakeBack(ctx, p)
}

// leaveOpenForGrants keeps a verdict from closing the journal before settleGrants has seen the payment's state. seen is the final state
// at the start of the delivery.
func (d *delivery) leaveOpenForGrants(v *Verdict, seen contract.State) {
	isSettlement := d.step == contract.StepSettle
	if !needsSettlement(d.payment) || isSettlement && d.payment.History.Final == seen {
		return
	}
	if v.Report != nil {
		v.Report.Closed = false
	}
	if isSettlement {
		v.Rejection, v.Wait = nil, &Wait{Reason: "the step continues"}
	}
}
