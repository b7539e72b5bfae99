package executor

import (
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// MessageStartFailed is the name of the exception about money that a flow or a hook was to move, and has not.
const MessageStartFailed = "payment.start-failed"

// reviewStarts waits for the outcomes of the payments that the flow has started, and records the failures. It opens an exception for
// money that the flow meant to pass on, and that has stayed. Money in escrow is an open item without one.
func (d *delivery) reviewStarts(ctx context.Context) (Verdict, error) {
	p := d.payment
	pause := payment.PollBackoff(p.History.ChangedAt, d.Now)
	l, started, err := d.readStarts(ctx)
	if err != nil {
		return d.wait(nil, pause, "the payments that the flow has started cannot be read: "+err.Error()), nil
	}
	report := payment.Report{Starts: payment.Starts{Reviewed: true}}
	for _, other := range started {
		if !other.Status().State.Final() {
			return d.wait(nil, pause, "waiting for the outcome of the payment "+other.Terms.TransactionID), nil
		}
		if attempt := payment.AttemptOf(other); !slices.Contains(p.Flow.Starts.Attempts, attempt) {
			report.Starts.Attempts = append(report.Starts.Attempts, attempt)
		}
	}
	if err := d.assume(report); err != nil {
		return Verdict{}, err
	}
	for i := range p.Legs {
		leg := &p.Legs[i]
		unmet := payment.UnmetStart(p.Flow.Starts.Attempts, leg)
		if unmet == nil || leg.Escrow || leg.Role == payment.RoleSuspense || !payment.IsHolding(p, leg) || !l.Leg(leg.ID).Held.IsPositive() {
			continue
		}
		reason := fmt.Sprintf("the start %q has failed with %s, so its money is still in the account of the leg %s: %s",
			unmet.Name, unmet.Failure.Code, leg.ID, unmet.Failure.Reason)
		if err := d.safeguards.OpenException(ctx, p, MessageStartFailed, reason); err != nil {
			return d.wait(nil, pause, "the failed start cannot be reported: "+err.Error()), nil
		}
	}
	if !p.Plan(d.step).Empty() {
		return d.again(report), nil
	}
	return d.end(report, nil), nil
}

// readStarts returns the payment's lineage, and the payments that its flow has started from a credit or under a named grant.
func (d *delivery) readStarts(ctx context.Context) (*lineage.Lineage, []*payment.Payment, error) {
	l, err := d.safeguards.Lineage(ctx, d.payment)
	if err != nil {
		return nil, nil, err
	}
	started, err := d.safeguards.Granted(ctx, d.payment)
	for _, draw := range l.Draws {
		if draw.Kind == lineage.Start && draw.Lineage != nil && !draw.Lineage.Payment.Terms.IsGranted() {
			started = append(started, draw.Lineage.Payment)
		}
	}
	return l, started, err
}
