package payment

import (
	"slices"
)

// SignalCancellation is the name of the signal by which a caller cancels its payment.
const SignalCancellation = "cancellation"

// EntryUnwanted records that a cancellation was granted on the strength of a rail's rejection, which that rail could still revoke.
const EntryUnwanted = "unwanted"

// FailedAtRail reports whether an operation at a rail has failed.
func FailedAtRail(p *Payment) bool {
	return slices.ContainsFunc(p.Admitted(), func(o *Operation) bool { return o.failed() && p.PlaceOf(o).OnRail() })
}

// isCancellable reports whether nothing was sent that could pay the payee or collect from a rail. A hold does not count, because it
// can be released. After a restore that is not known, so a cancellation stops what is unsent, and [AwaitsProof] of the rest.
func isCancellable(p *Payment) bool {
	switch {
	case p.Unreadable != "", !p.Terms.Ruleset().Cancels:
		return false
	case p.Failure != nil, p.Flow.Ended, p.MustComplete():
		return false
	case !p.Terms.orderedByCaller():
		return false
	case mayLackOperations(p):
		return p.Terms.Ruleset().StopsAfterRestore && !slices.ContainsFunc(p.Operations, isAccepted)
	}
	return !slices.ContainsFunc(p.Operations, mayPay)
}

// PendingPayout returns the payout that a rail has accepted and not finished; nil if there is none.
func PendingPayout(p *Payment) *Operation {
	return p.last(func(o *Operation) bool { return isPayout(o) && o.State == Pending })
}

// MayCancelAtRail reports whether a cancellation would be passed on to a rail. The payee may be paid all the same.
func MayCancelAtRail(p *Payment) bool {
	switch o := PendingPayout(p); {
	case o == nil, !o.Cancellable:
		return false
	case p.Unreadable != "", p.Failure != nil, p.MustComplete():
		return false
	case !p.Terms.orderedByCaller():
		return false
	}
	return true
}

// CancelsAtRail reports whether a cancellation is recorded, and the rail has yet to give the outcome of the payout.
func CancelsAtRail(p *Payment) bool {
	o := PendingPayout(p)
	return Cancelled(p) && o != nil && o.Cancellable
}

// mayLackOperations reports whether operations may have run before a restore that the journal does not show yet.
func mayLackOperations(p *Payment) bool { return p.Restore != nil && p.Restore.At >= p.Terms.ExecuteAt }

// isAccepted reports whether a place is known to have taken an operation other than a hold.
func isAccepted(o *Operation) bool { return o.Kind != Hold && (o.State == Pending || o.State == Done) }

// mayPay reports whether an operation other than a hold has reached its place, or may have.
func mayPay(o *Operation) bool {
	neverSent := o.State == Unsent && o.Losses == 0
	rejected := o.failed() && !o.Unverified
	return o.Kind != Hold && !neverSent && !rejected
}

// AwaitsProof reports whether a cancellation is recorded, and it is not known yet whether the payment ran before a restore.
func AwaitsProof(p *Payment) bool {
	isOpen := func(o *Operation) bool { return o.Kind != Hold && o.Target == "" && o.State == Open }
	return Cancelled(p) && (mayLackOperations(p) || slices.ContainsFunc(p.Operations, isOpen))
}

// CancelledInTime reports whether a cancellation has kept the payee from being paid.
func CancelledInTime(p *Payment) bool {
	begins := func(o *Operation) bool { return o.Target == "" && isAccepted(o) }
	return Cancelled(p) && !AwaitsProof(p) && !slices.ContainsFunc(p.Operations, begins)
}

// Cancelled reports whether a caller's cancellation is recorded.
func Cancelled(p *Payment) bool { return p.Failure != nil && p.Failure.Code == CodeCancelled }

// cancel fails the payment, so that no further operation is admitted and the unsent ones become void.
func cancel(p *Payment, operator string) {
	if MayCancel(p) || MayCancelAtRail(p) {
		reason := "the caller has cancelled the payment"
		if operator != "" {
			reason = CancelledBy(operator)
		}
		p.Failure = &Rejection{Code: CodeCancelled, Reason: reason, Step: StepFlow}
		p.Closing = true
	}
}

// CancelledBy returns the reason of a payment that an operator has cancelled.
func CancelledBy(operator string) string {
	return "the operator " + operator + " has cancelled the payment"
}

func (t Terms) orderedByCaller() bool {
	return !slices.Contains([]InstructionKind{KindIncoming, KindReturn, KindAssignment, KindCorrection, KindRecovery}, t.Kind)
}
