package executor

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// startCommittedHooks starts the hooks of a payment that is COMMITTED, or keeps its journal open for that. wereDue is true if the
// delivery's own journal has that state. A hook that started any earlier would find its grants not admitted.
func (d *delivery) startCommittedHooks(ctx context.Context, v *Verdict, wereDue bool) {
	p := d.payment
	if !payment.AwaitsCommittedHooks(p) {
		return
	}
	wait := &Wait{Reason: "the step continues"}
	if wereDue {
		err := d.safeguards.StartHooks(ctx, d.Owner, p)
		if err == nil {
			return
		}
		wait = &Wait{For: payment.PollBackoff(p.History.ChangedAt, d.Now), Reason: "a committed hook cannot be started yet: " + err.Error()}
	}
	if v.Report != nil {
		v.Report.Closed = false
	}
	holdsUpFlow := wereDue && d.step != contract.StepSettle // The settlement tries again.
	if !holdsUpFlow && (v.Wait == nil || wait.For < v.Wait.For) {
		v.Rejection, v.Wait = nil, wait
	}
}
