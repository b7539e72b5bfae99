package ams

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// HoldLister is a System that can list what it holds for payhub: what a reaper of forgotten holds reads. It is optional.
type HoldLister interface {
	// HeldBefore lists holds that reserve money now and were placed before a time, at most limit of them (1 to 1000; zero means 100),
	// the longest placed first as far as the system knows. A read. A search that could not cover everything is NotSent with the cause
	// *IncompleteHolds; see [FoundHolds].
	HeldBefore(ctx context.Context, before time.Time, limit int) Outcome[[]HeldAmount]
}

// HeldAmount is a hold that reserves money.
type HeldAmount struct {
	// Reference is the hold's.
	Reference Reference
	Account   Account
	Amount    money.Amount
	// Placed is when it was placed; a system that keeps days only gives the start of the day.
	Placed time.Time
	// Expires is its expiry, zero for none.
	Expires time.Time
}

// IncompleteHolds is the error of a search for holds that may have missed some.
type IncompleteHolds struct {
	// Found are the holds that it did find.
	Found []HeldAmount
	// Cause says what was not covered.
	Cause error
}

// Error gives the cause.
func (e *IncompleteHolds) Error() string {
	return "the list of holds is incomplete: " + e.Cause.Error()
}

// FoundHolds returns the holds that a search found, and its error. With an *IncompleteHolds there may be both.
func FoundHolds(listed Outcome[[]HeldAmount]) ([]HeldAmount, error) {
	if incomplete, ok := errors.AsType[*IncompleteHolds](listed.Err()); ok {
		return incomplete.Found, incomplete
	}
	holds, _ := listed.Value()
	return holds, listed.Err()
}
