package executor

import (
	"cmp"
	"context"
	"hash/crc32"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

// unsent is an operation that provably is not at its place. Usually the delivery that admits it sends it at once. Otherwise that
// delivery records a wait, later ones poll without an entry, and the one that gets a slot keeps it for the delivery that sends.
type unsent struct {
	*delivery
	at gated
	o  *payment.Operation
}

// send sends an operation that no other delivery can have sent.
func (u unsent) send(ctx context.Context) *payment.Result {
	o := u.o
	awaitsDebts := o.ParkedAt == 0 && u.debtsComeFirst(ctx)
	if rules, _ := submissionRules(ctx, u.at, o); rules != nil || awaitsDebts || u.mustPollFirst() || u.mayBeCancelled(ctx) {
		u.delays.add(u.at.at, u.at.sending(o), gate.Wait{Reason: "it is checked before it is sent"})
		return result(o, payment.FoundParked, rail.Result{})
	}
	answer := u.at.send(ctx, o, u.deadline(o.SentAt))
	if answer.State == rail.NotSent && payment.MayPark(u.payment, o) {
		return u.park(ctx, answer)
	}
	isThrottled := answer.State == rail.Unknown && answer.Busy
	if isThrottled && o.Kind == payment.Collect && u.payment.Terms.Ruleset().ThrottledPrompts {
		return result(o, payment.FoundThrottled, rail.Result{})
	}
	if answer.State == rail.Unknown && !answer.Busy { // most lost responses are cleared up here, without another delivery
		if queried := u.at.query(ctx, o); queried.State != rail.None {
			answer = queried
		}
	}
	return u.judge(o, answer, u.at.traits(ctx))
}

// mustPollFirst reports whether something has to be checked that could fail or take long. That happens while the operation waits.
func (u unsent) mustPollFirst() bool {
	p, o := u.payment, u.o
	if !p.MayVoid(o) {
		return false
	}
	if p.Terms.ExpiresAt != 0 && u.Now >= p.Terms.ExpiresAt && p.Terms.Ruleset().Queues {
		return true
	}
	if o.ParkedAt != 0 { // it was polled, but the hub may have stopped since
		return payment.Age(o.Since, u.Now) >= payment.DefaultTimeout
	}
	rejected, _ := payment.Shortage(p, o)
	return rejected != nil || payment.NeedsRecheck(p, o, u.Now)
}

// park records that this delivery has not sent the operation.
func (u unsent) park(ctx context.Context, answer rail.Result) *payment.Result {
	o := u.o
	if !u.payment.Terms.Ruleset().Queues && u.Now >= u.expiresAt(ctx, answer.Busy) { // those rules void it after one more deadline
		return result(o, payment.FoundNotSent, rail.Result{})
	}
	if held, _ := u.delays.of(o.Reference); !held.Queued {
		u.delays.add(u.at.at, u.at.sending(o), gate.Wait{Reason: answer.Reason, Queued: answer.Busy, For: time.Second})
	}
	answer.Halted = false
	waits := result(o, payment.FoundParked, answer)
	if answer.Busy {
		return waits
	}
	return cmp.Or(u.leaveRail(ctx, answer), waits)
}

// contradictedAttempt returns a rejected attempt of a waiting payout that has had a callback since; nil if there is none.
func (u unsent) contradictedAttempt() *payment.Operation {
	for _, o := range u.payment.Operations {
		isRejectedPayout := o.Kind == payment.Payout && o.State == payment.Rejected && !payment.IsMember(o)
		if isRejectedPayout && o.Unverified && u.o.Kind == payment.Payout {
			return o
		}
	}
	return nil
}

// poll looks whether a waiting operation can be sent. It returns nil if the wait goes on.
func (u unsent) poll(ctx context.Context) *payment.Result {
	o := u.o
	if o.Losses > 0 && u.payment.Terms.Ruleset().Queues { // the query that found no trace of it may have lagged
		switch answer := u.at.query(ctx, o); answer.State {
		case rail.Done:
			return result(o, payment.FoundDone, answer)
		case rail.Pending, rail.Mismatch:
			return result(o, payment.FoundPending, answer)
		}
	}
	if earlier := PaidMember(u.payment); earlier != nil && o.Kind == payment.Payout { // Its success voids this attempt.
		answer, _ := noticed(earlier)
		return result(earlier, payment.FoundDone, answer)
	}
	if earlier := u.contradictedAttempt(); earlier != nil {
		switch answer := u.placeAt(u.payment.PlaceOf(earlier)).query(ctx, earlier); answer.State {
		case rail.Done:
			return result(earlier, payment.FoundDone, answer)
		case rail.Unknown, rail.NotSent:
			return u.keepWaiting(ctx, gate.Wait{Reason: "an earlier attempt may have succeeded, and its rail does not respond"})
		}
	}
	rules, known := submissionRules(ctx, u.at, o)
	submits := rules != nil || !known && o.Rail == u.payment.Lookups.Submitter
	if answer, proved := noticed(o); proved && submits { // a submission has released it, and has reached the provider after all
		return u.takeLateOutcome(answer)
	}
	if u.Now >= u.expiresAt(ctx, true) {
		return u.expire("it has expired")
	}
	switch reason, err := u.whyNotSend(ctx); {
	case err != nil:
		return u.keepWaiting(ctx, gate.Wait{Reason: "its batch or its original cannot be read", Queued: true})
	case reason != "":
		return result(o, payment.FoundWithdrawn, rail.Result{Code: payment.CodeCancelled, Reason: reason})
	}
	if wait := u.obstacle(ctx); wait != nil {
		return u.waitForPlace(ctx, *wait)
	}
	if wait := u.awaitDebts(ctx); wait != nil {
		return u.keepWaiting(ctx, *wait)
	}
	if submits {
		return u.gather(ctx)
	}
	slot, wait := u.at.enterToSend(ctx, o)
	if wait != nil {
		return u.waitForPlace(ctx, *wait)
	}
	rechecks := payment.NeedsRecheck(u.payment, o, u.Now)
	if rechecks {
		if news, passed := u.recheck(ctx); !passed {
			slot.Cancel()
			return news
		}
	}
	slot.Keep()
	return &payment.Result{Reference: o.Reference, Finding: payment.FoundResumed, Rechecked: rechecks}
}

// obstacle returns what holds the operation back before it asks for a slot; nil if nothing does.
func (u unsent) obstacle(ctx context.Context) *gate.Wait {
	o := u.o
	if wait := u.stopped(); wait != nil {
		return wait
	}
	if o.Kind == payment.Payout && u.at.payoutsPaused(ctx) {
		return &gate.Wait{Reason: "the rail is paused"}
	}
	if rejected := u.shortage(ctx); rejected != nil {
		return &gate.Wait{Reason: rejected.Reason, Shortage: true}
	}
	recovered := o.Parks < 2*payment.QuickParks && u.at.gate.RecoveredSince(time.UnixMilli(o.Since))
	if u.Now >= o.RetryAt || recovered {
		return nil
	}
	return &gate.Wait{Reason: "it did not take the last request", Queued: o.Busy, For: min(payment.Age(u.Now, o.RetryAt), time.Minute)}
}

// reservedAttempts are the last ones of a payout. While the balance is known to be too low, resumptions and the success of smaller
// payouts must not use them up.
const reservedAttempts = 6

// shortage returns the earlier attempt whose rejection still applies. The backoff doubles, so that the attempts last until the expiry.
func (u unsent) shortage(ctx context.Context) *payment.Operation {
	rejected, left := payment.Shortage(u.payment, u.o)
	if rejected == nil {
		return nil
	}
	var needs money.Amount
	if rail.Scope(rejected.Scope) != rail.ScopeKind {
		needs = u.payment.Leg(u.o.Leg).Amount
	}
	backedOff := payment.Age(rejected.Since, u.Now) >= u.at.traits(ctx).MaxPending>>left
	futile := left <= reservedAttempts && u.at.gate.Lacks(needs)
	relieved := !futile && u.at.gate.RelievedSince(time.UnixMilli(rejected.SentAt), needs)
	if backedOff || relieved {
		return nil
	}
	return rejected
}

// waitForPlace lets a payout take another rail if its own is unavailable, and otherwise keeps the operation waiting.
func (u unsent) waitForPlace(ctx context.Context, wait gate.Wait) *payment.Result {
	if !wait.Queued && u.payment.Terms.Ruleset().Queues {
		if moved := u.leaveRail(ctx, rail.Result{Reason: wait.Reason}); moved != nil {
			return moved
		}
	}
	return u.keepWaiting(ctx, wait)
}

func (u unsent) keepWaiting(ctx context.Context, wait gate.Wait) *payment.Result {
	expiresAt := u.expiresAt(ctx, wait.Queued)
	if u.Now >= expiresAt {
		return u.expire(wait.Reason)
	}
	wait.For = cmp.Or(wait.For, u.spread(pollPause(u.delivery, u.o.ParkedAt, expiresAt)))
	u.delays.add(u.at.at, u.at.sending(u.o), wait)
	return nil
}

// spread gives each payout that waits for float its own pace, between half a pause and one and a half. Otherwise a small top-up would
// release all of them at once, and each would lose an attempt before the first rejection holds back the rest.
func (u unsent) spread(pause time.Duration) time.Duration {
	if rejected, _ := payment.Shortage(u.payment, u.o); rejected == nil {
		return pause
	}
	const steps = 1000
	step := crc32.ChecksumIEEE([]byte(u.o.Reference)) % steps
	return pause/2 + pause/steps*time.Duration(step)
}

func (u unsent) expiresAt(ctx context.Context, queued bool) int64 {
	if !u.payment.MayVoid(u.o) {
		return never
	}
	return expiresAt(ctx, u.delivery, cmp.Or(payment.WaitingSince(u.payment, u.o), u.Now), queued)
}

func (u unsent) expire(cause string) *payment.Result {
	if !u.payment.Terms.Ruleset().Queues { // those rules cannot withdraw it, so it gets a last try
		return &payment.Result{Reference: u.o.Reference, Finding: payment.FoundResumed}
	}
	if rejected, _ := payment.Shortage(u.payment, u.o); rejected != nil {
		cause = rejected.Reason
	}
	return expiry(u.delivery, u.o, cause)
}
