package payment

import (
	"cmp"
	"time"
)

// Parking is the wait of an unsent operation for its place. Times are ms since the epoch. Its transitions are:
//
//	Open, claimed by one delivery  -- FoundParked -->     waiting
//	Open, provably lost            -- FoundLost -->       waiting
//	waiting                        -- FoundResumed -->    Unsent, which the next delivery claims
//	waiting                        -- FoundWithdrawn -->  Void, and the payment fails
//	either                         -- FoundParked with Halted -->  Void, and the payout takes its next rail
//
// No delivery claims a waiting operation, so a wait adds nothing to the journal, and a crash during it leaves nothing in doubt.
type Parking struct {
	// Parked counts only while the operation is Unsent.
	Parked bool `json:"parked,omitempty"`
	// ParkedAt is when the first wait began, and Parks counts the waits.
	ParkedAt int64 `json:"parkedAt,omitempty"`
	Parks    int   `json:"parks,omitempty"`
	// RetryAt is the end of the backoff after a request that the place did not take. Busy is true if a rate limit was the cause,
	// or has left the outcome of the first request unknown.
	RetryAt int64 `json:"retryAt,omitempty"`
	Busy    bool  `json:"busy,omitempty"`
	// Member is set for a payout that waits for a submission, and stays once that is sealed.
	Member Membership `json:"member,omitzero"`
}

// Waiting reports whether the operation waits for its place. The deadline of its request does not run meanwhile.
func (o *Operation) Waiting() bool { return o.State == Unsent && o.Parked }

// MayPark reports whether the journal can record that an operation waits.
func MayPark(p *Payment, o *Operation) bool { return p.Terms.Ruleset().Queues || p.MayVoid(o) }

// applyWait applies a result about a waiting operation. It counts from any delivery, because none can have sent the operation.
func applyWait(p *Payment, o *Operation, r Result, now int64) {
	if r.Rechecked {
		p.Lookups.At, p.Lookups.FlowWaited = now, false
	}
	switch {
	case r.Finding == FoundResumed:
		o.Parked, o.Since, o.Member = false, now, Membership{}
	case r.Finding == FoundJoined:
		o.Member.Gathering = r.Submission
	case r.Finding == FoundPending && o.Losses > 0 && p.Terms.Ruleset().Queues:
		o.State, o.Parked, o.ProviderReference, o.Action = Pending, false, r.ProviderReference, r.Action
		o.RequestID = r.RequestID
	case r.Finding == FoundWithdrawn:
		withdraw(p, o, r, now)
	case r.Finding == FoundParked && p.Terms.Ruleset().Queues:
		skipRail(p, o, r, now)
	}
}

// park holds back an operation that a delivery has not sent.
func (p *Payment) park(o *Operation, r Result, delivery int32, now int64) {
	if !o.FirstSentBy(delivery) || !MayPark(p, o) {
		return
	}
	if skipRail(p, o, r, now) {
		return
	}
	o.wait(r, now)
	if o.Parks == 1 && p.Terms.Ruleset().CircularRoutes {
		o.Parks += parksBefore(p, o)
	}
}

// parksBefore counts the waits of a payout before it last left the rail to which it has returned. Its backoff continues from there, or
// each return would add a run of quick retries to the journal.
func parksBefore(p *Payment, o *Operation) (parks int) {
	if !isPayout(o) {
		return 0
	}
	for _, earlier := range AttemptsOn(p, o.Rail) {
		switch earlier.State {
		case Void:
			parks = max(parks, earlier.Parks)
		case Rejected: // the rail has taken a request since
			parks = 0
		}
	}
	return parks
}

// skipRail voids an unsent payout whose rail cannot take it, if its route has another one.
func skipRail(p *Payment, o *Operation, r Result, now int64) (skipped bool) {
	if !r.Halted || len(Fallbacks(p, o)) == 0 {
		return false
	}
	p.resolve(o, Void, r.Outcome, now)
	return true
}

// QuickParks is how many waits of one operation have a short backoff. Each wait adds entries, so the later ones get much longer.
const QuickParks = 20

func (o *Operation) wait(r Result, now int64) {
	o.State, o.Deliveries, o.Since = Unsent, nil, now
	o.Parked, o.ParkedAt, o.Busy = true, cmp.Or(o.ParkedAt, now), r.Busy
	o.Parks++
	var pause time.Duration
	switch {
	case o.Parks > QuickParks:
		pause = maxPoll << min(o.Parks-QuickParks, 7)
	case o.Parks > 1 && r.Scope != ScopeOperation:
		pause = min(minPoll<<(o.Parks-2), maxPoll)
	}
	o.RetryAt = now + pause.Milliseconds()
}

// withdraw gives up an operation that has expired, or whose parties have changed. The payment fails, whatever rails are left.
func withdraw(p *Payment, o *Operation, r Result, now int64) {
	if !p.MayVoid(o) {
		return
	}
	if p.Failure == nil {
		p.Failure = &Rejection{Code: r.Code, Reason: r.Reason, Step: cmp.Or(r.Step, p.rejectionOf(o).Step)}
	}
	mayHaveLeft := o.State == Open
	p.resolve(o, Void, r.Outcome, now)
	o.Unverified = o.Unverified || mayHaveLeft
}

// WaitingSince is when the leg of an operation first waited, in any of its attempts; 0 if it never did.
func WaitingSince(p *Payment, o *Operation) int64 {
	for _, attempt := range p.Operations {
		if isPayout(o) && isPayout(attempt) && attempt.ParkedAt != 0 {
			return attempt.ParkedAt
		}
	}
	return o.ParkedAt
}
