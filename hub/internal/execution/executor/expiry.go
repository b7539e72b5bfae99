package executor

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

const never = math.MaxInt64

// queuedDeadlines is how many of its deadlines a payment may spend in the queue of a place that works. The hub sheds load well before.
const queuedDeadlines = 4

// sealingTime keeps a payout from expiring at the cut-off that seals it.
const sealingTime = 15 * time.Minute

// expiresAt returns when work that has waited since a time is given up unsent, in ms since the epoch. The time in which a ledger
// was stopped does not count.
func expiresAt(ctx context.Context, d *delivery, since int64, queued bool) int64 {
	if d.stop.reason != "" {
		return never
	}
	traits := func() rail.Capabilities { return d.placeAt(d.payment.Leg(payment.PayeeLeg).Place).traits(ctx) }
	return expiryOf(d.payment, since, d.stop.liftedAt, queued, traits)
}

// ExpiresAt returns when work that has waited since a time is given up unsent, unless a queue or a stopped ledger postpones that.
// can is what the payee's rail has declared, or the zero value for an account system.
func ExpiresAt(p *payment.Payment, since int64, can rail.Capabilities) int64 {
	can.MaxPending = cmp.Or(can.MaxPending, defaultMaxPending)
	if !goesInBulk(p, p.Leg(payment.PayeeLeg).Rail, can) {
		can.Submissions = nil
	}
	return expiryOf(p, since, 0, false, func() rail.Capabilities { return can })
}

// InDoubtAt returns when an operation that may have been sent puts its payment in doubt, if it has no outcome by then.
func InDoubtAt(p *payment.Payment, o *payment.Operation, can rail.Capabilities) int64 {
	limit := p.Terms.Timeout()
	if o.State == payment.Pending {
		limit = cmp.Or(can.MaxPending, defaultMaxPending)
	}
	return max(o.Since, o.ExpectedBy) + limit.Milliseconds()
}

func expiryOf(p *payment.Payment, since, resumedAt int64, queued bool, payeeTraits func() rail.Capabilities) int64 {
	limit := p.Terms.Timeout()
	waitsLong := canWait(p, since)
	since = max(since, resumedAt)
	switch {
	case p.Terms.ExpiresAt != 0:
		return p.Terms.ExpiresAt
	case waitsLong:
		traits := payeeTraits()
		limit = traits.MaxPending
		if rules := traits.Submissions; rules != nil {
			return rules.Calendar.Deadline(time.UnixMilli(since), limit).Add(sealingTime).UnixMilli()
		}
	case queued:
		limit *= queuedDeadlines
	}
	return since + limit.Milliseconds()
}

// canWait reports whether a payment is better late than failed. That is not so while a customer stands by for the result.
func canWait(p *payment.Payment, since int64) bool {
	if payment.IsUnattended(p) {
		return true
	}
	wasReviewed := payment.Age(p.History.AcceptedAt, since) > queuedDeadlines*p.Terms.Timeout()
	return !p.Leg(payment.PayerLeg).OnRail() && (p.Leg(payment.PayeeLeg).OnRail() || wasReviewed)
}

// isStalePrompt reports whether a collection that its rail never accepted is too old to be sent again. Its payer has stopped waiting.
func isStalePrompt(d *delivery, o *payment.Operation) bool {
	return isUnacceptedPrompt(o) && d.payment.Terms.Ruleset().Queues && d.Now >= promptExpiry(d, o)
}

func isUnacceptedPrompt(o *payment.Operation) bool {
	return o.Kind == payment.Collect && o.State == payment.Open
}

func isThrottledPrompt(d *delivery, o *payment.Operation) bool {
	return isUnacceptedPrompt(o) && o.Busy && d.payment.Terms.Ruleset().ThrottledPrompts
}

// promptExpiry returns when the last copy of a collection's request may be sent, in ms since the epoch. A rate limit counts as a queue.
func promptExpiry(d *delivery, o *payment.Operation) int64 {
	deadline := d.deadline(o.SentAt).UnixMilli()
	if !isThrottledPrompt(d, o) {
		return deadline
	}
	// Every node must arrive at the same time, so only the journal counts.
	queued := cmp.Or(o.ParkedAt, o.SentAt) + queuedDeadlines*d.payment.Terms.Timeout().Milliseconds()
	return max(deadline, cmp.Or(d.payment.Terms.ExpiresAt, queued))
}

// pollPause is the time until a job looks again at a place that it has waited for since a time. The last look comes at the expiry.
func pollPause(d *delivery, since, expiresAt int64) time.Duration {
	pause := payment.PollBackoff(since, d.Now)
	if expiresAt-d.Now < 4*pause.Milliseconds() {
		return max(payment.Age(d.Now, expiresAt)/4, time.Second)
	}
	return pause
}

// expiry is the result of an operation that has expired before its place took it.
func expiry(d *delivery, o *payment.Operation, cause string) *payment.Result {
	reason := "the " + string(o.Kind) + " at " + d.payment.PlaceOf(o).String() + " could not be delivered in time: " + cause
	return result(o, payment.FoundWithdrawn, rail.Result{Code: contract.CodeTimeout, Reason: reason})
}
