package payment

import "slices"

// SignalCancellation is the name of the signal by which a caller cancels its payment.
const SignalCancellation = "cancellation"

// MayCancel reports whether nothing was sent that could pay the payee or collect from a rail. A hold does not count, because it can
// be released.
func MayCancel(p *Payment) bool {
	switch {
	case p.Inferred != nil, p.Unreadable != "", !p.Terms.Ruleset().Cancels:
		return false
	case p.Failure != nil, p.Flow.Ended, p.MustComplete():
		return false
	case p.Terms.Kind == KindIncoming, p.Terms.Kind == KindReturn, p.Terms.Kind == KindAssignment: // no caller has ordered these
		return false
	case p.Restore != nil && p.Restore.At >= p.Terms.ExecuteAt: // the journal may lack operations
		return false
	}
	return !slices.ContainsFunc(p.Operations, func(o *Operation) bool {
		neverSent := o.State == Unsent && o.Losses == 0
		rejected := o.failed() && !o.Unverified
		return o.Kind != Hold && !neverSent && !rejected
	})
}

// Cancelled reports whether a caller's cancellation has come in time.
func Cancelled(p *Payment) bool { return p.Failure != nil && p.Failure.Code == CodeCancelled }

// cancel fails the payment, so that no further operation is admitted and the unsent ones become void.
func cancel(p *Payment) {
	if MayCancel(p) {
		p.Failure = &Rejection{Code: CodeCancelled, Reason: "the caller has cancelled the payment", Step: StepFlow}
		p.Closing = true
	}
}
