package executor

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

const reasonCreditOnlyEnd = "the account's system takes only credits, so it has no balance, and a grant's money could not come back"

// settleGrants does what the final state of a payment means for named grants. It is idempotent.
//
// It runs in the settlement, and only once the journal has that state. Of a refund and a granted payment that end at the same time, each
// is therefore stored before it reads the other, and at least one of them sees both.
func (d *delivery) settleGrants(ctx context.Context) error {
	p := d.payment
	if d.step != contract.StepSettle || p.History.Final == "" || !payment.ConcernsGrants(p) {
		return nil
	}
	if payment.LacksFunding(p) {
		status := p.Status()
		reason := fmt.Sprintf("the grant %s could not pay %s from its account %s for the payment %s, with %s: %s. "+
			"If that is still owed, pay it by a new payment", p.Terms.Granted().Grant, p.Terms.Granted().Amount, p.Terms.Payer.ID,
			p.Terms.ParentID(), status.Code, status.Reason)
		if err := d.safeguards.OpenException(ctx, p, MessageStartFailed, reason); err != nil {
			return err
		}
	}
	return d.safeguards.TakeBack(ctx, p)
}

// leaveOpenForGrants keeps a verdict from closing the journal before settleGrants has seen the payment's state. seen is the final state
// at the start of the delivery.
func (d *delivery) leaveOpenForGrants(v *Verdict, seen contract.State) {
	isSettlement := d.step == contract.StepSettle
	if !payment.ConcernsGrants(d.payment) || isSettlement && d.payment.History.Final == seen {
		return
	}
	if v.Report != nil {
		v.Report.Closed = false
	}
	if isSettlement {
		v.Rejection, v.Wait = nil, &Wait{Reason: "the step continues"}
	}
}
