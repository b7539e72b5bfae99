package ops

import (
	"slices"

	"github.com/payhub/payhub/internal/payment"
)

// Wait is what the running flow of a payment waits at. Times are ms since the epoch.
type Wait struct {
	Payment  *payment.Payment
	Instance int64
	// Since is when the flow reached the newest of its messages, questions and user tasks; 0 if it is at none.
	Since int64
	// Timed is true if a timer is due some day. One that repeats for ever, such as a reminder, ends nothing.
	Timed      bool
	AtUserTask bool
	// WorksSince is when the oldest job that needs a worker was created; 0 if there is none.
	WorksSince int64
}

// IsPlanned reports whether the diagram itself has stopped the payment: every operation has an outcome, and no job needs a worker.
func (w Wait) IsPlanned() bool {
	return w.isIdle() && w.WorksSince == 0 && (w.Since != 0 || w.Timed)
}

// HasStalled reports whether a payment whose journal has not grown since a time has a fault. A flow that has just left a planned wait
// has a new job, and its journal is as old as before. A date and an operation's wait for its place have deadlines of their own.
func (w Wait) HasStalled(since int64) bool {
	hasMovedOn := w.isIdle() && w.WorksSince > since
	isScheduled := w.Payment.Terms.ExecuteAt > since
	awaitsPlace := slices.ContainsFunc(w.Payment.Operations, (*payment.Operation).Waiting)
	return !w.IsPlanned() && !hasMovedOn && !isScheduled && !awaitsPlace
}

func (w Wait) isIdle() bool {
	return !slices.ContainsFunc(w.Payment.Operations, (*payment.Operation).Unresolved)
}
