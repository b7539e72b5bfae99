package payment

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// Assume applies a report that the engine has not appended yet, so that its worker can plan what follows.
func (p *Payment) Assume(r Report, now int64) error {
	err := p.applyReport(r, now)
	p.enforceClaims(now)
	p.noteOutcome(now)
	return err
}

func (p *Payment) applyReport(r Report, now int64) error {
	if p.applyAsking(r, now) || p.Flow.Starts.apply(r.Starts) {
		return nil
	}
	p.Lookups.noteReport(r, now)
	noteReturns(p, r.Returns)
	p.noteClaims(r.Claims)
	applyPayer(p, r.Payer)
	applyDue(p, r.Due)
	if r.Lookup != nil {
		p.applyLookup(r.Lookup)
	}
	auditing := p.Restore != nil && r.Step > p.Restore.Entry
	if auditing && r.ConfirmedVersion != nil && *r.ConfirmedVersion == p.Draft.Version {
		p.Restore.LegsOpen = false
	}
	premature := func(found Result) bool { return NeedsRecordedLegs(p, found) }
	if auditing && slices.ContainsFunc(r.Results, premature) {
		return nil // a parallel branch has changed the legs during the audit
	}
	for _, result := range r.Results {
		o := p.Operation(result.Reference)
		if o == nil && auditing {
			o = p.discover(result.Reference, now)
		}
		if o == nil && r.Step > p.History.AuditedUntil && p.Terms.Ruleset().StrictResults {
			return fmt.Errorf("it has a result for %s, which was never admitted", result.Reference)
		}
		if o == nil {
			// Another delivery has finished the audit with the same findings, or a second restore has come between.
			continue
		}
		if err := p.applyResult(o, result, r.Step, auditing, now); err != nil {
			return err
		}
		// Receivers may have the lost outcome, and would drop the next one as its copy.
		if auditing && result.Finding == FoundDone && p.Terms.Ruleset().StableEvents {
			p.History.Repeating = true
		}
	}
	if r.Expiry.Code != "" && auditing {
		p.Failure = cmp.Or(p.Failure, new(r.Expiry))
	}
	if r.Audited && auditing {
		p.Restore = nil
	}
	applyScreening(p, r.Screening)
	applySuspense(p, r.Suspense)
	applyReceivables(p, r.Receivables)
	applyUncovered(p, PayerLeg, r.Uncovered)
	for _, debit := range slices.Sorted(maps.Keys(r.UncoveredShares)) {
		applyUncovered(p, debit, r.UncoveredShares[debit])
	}
	if r.Stands && CannotUnwind(p) {
		p.stopUnwinding(now)
	}
	p.Remainder.CollectionEnded = p.Remainder.CollectionEnded || r.CollectionEnded
	p.Remainder.RefundReported = p.Remainder.RefundReported || r.RefundReported
	p.Blocked = r.Blocked
	return nil
}

// MayGoToSuspense reports whether a leg is a credit that must be made somewhere, and that no attempt can still make.
func (p *Payment) MayGoToSuspense(l *Leg) bool {
	atAccount := l.Side == Credit && !l.OnRail()
	return atAccount && p.MustComplete() && p.State(l) == LegIdle && p.mayRepeat(l)
}

func (p *Payment) applyLookup(found *Lookup) {
	if found.Version != p.Draft.Version || p.Prepared() || p.started() {
		return
	}
	p.Lookups.noteAttributes(found)
	for i := range p.Legs {
		l := &p.Legs[i]
		if l.Unplaced {
			l.System, l.Unplaced = found.Systems[l.ID], false
		}
		if leg, ok := found.Legs[l.ID]; ok {
			if l.Account == "" && leg.Account != "" {
				p.Lookups.ByParty = append(p.Lookups.ByParty, l.ID)
			}
			l.Account, l.Name = cmp.Or(l.Account, leg.Account), cmp.Or(leg.Name, l.Name)
			l.Quoted, l.Checked = leg.Quoted, !leg.Rejected && !leg.Deferred
			l.RailCharge, l.Disbursement = leg.RailCharge, l.Disbursement || leg.Disbursement
			l.Escrow = l.Escrow || leg.Escrow
			l.Institution = cmp.Or(leg.Institution, l.Institution)
			l.Route, l.Rail = leg.Route, cmp.Or(leg.Rail, l.Rail)
			if leg.Submits {
				p.Lookups.Submitter = l.Rail
			}
		}
	}
	if payee, ok := found.Legs[PayeeLeg]; ok && !payee.Rejected {
		p.Failure = cmp.Or(p.Failure, applyCost(p, payee.Cost), applyMarkup(p, payee.Markup, payee.CentsAccount))
	}
	if found.Partial {
		return
	}
	p.Draft.LookedUp, p.Draft.Rejection, p.Draft.Atomic, p.Draft.Since = true, found.Rejection, found.Atomic, 0
}

// applyResult applies news about an operation. A success counts from any delivery. Everything else counts only from a delivery that
// has claimed the operation since it was last sent, because an older one speaks of an older request.
func (p *Payment) applyResult(o *Operation, r Result, delivery int32, auditing bool, now int64) error {
	if r.Return != nil {
		noteReturns(p, []Return{*r.Return})
	}
	if o.done() && !o.ByOperator {
		if o.Unverified && o.ClaimedBy(delivery) { // this is the query that a callback has caused
			o.Unverified, o.Deliveries = false, nil
		}
		return nil
	}
	if r.Finding == FoundDone && !r.ByOperator {
		p.resolve(o, Done, r.Outcome, now)
		reopenMismatch(o, now) // the callback may have come during the query
		return nil
	}
	if o.Waiting() && !auditing {
		applyWait(p, o, r, now)
		return nil
	}
	if r.Finding == FoundResumed || !o.ClaimedBy(delivery) && !(auditing && o.Unresolved()) {
		return nil
	}
	// The operator may have decided otherwise since this delivery began.
	if r.ByOperator && (o.Decision == nil || DecisionResult(o).Finding != r.Finding) {
		return nil
	}
	switch r.Finding {
	case FoundDone:
		p.resolve(o, Done, r.Outcome, now)
	case FoundRejected:
		p.resolve(o, Rejected, r.Outcome, now)
	case FoundPending, FoundOverdue, FoundNotSent, FoundParked, FoundThrottled, FoundLost, FoundWithdrawn:
		if o.Unresolved() {
			p.progress(o, r, delivery, now)
		}
	case FoundMissing:
		// An account system can still make a posting that it lacks. A rail must not pay what has come back.
		if !p.PlaceOf(o).OnRail() || !p.withstands(o, now) {
			dispute(o, now)
		}
	case FoundJoined: // it has stopped waiting since
	case FoundSuspect:
		if auditing && o.Unresolved() {
			suspect(o, r)
		}
	case FoundUnchanged:
		if !o.Unresolved() {
			o.Unverified, o.Deliveries = false, nil
		}
	default:
		return fmt.Errorf("unknown finding %q", r.Finding)
	}
	return nil
}

// dispute puts an operation in doubt again, because its place denies what an operator has decided.
func dispute(o *Operation, now int64) {
	if !o.done() && o.Decision == nil {
		return
	}
	restartDeadline(o, now)
	o.State = Open
	o.Overdue, o.Disputed, o.Unverified, o.Decision, o.ByOperator = true, true, false, nil, false
	o.Reason = "an operator decided done, but there is no trace of it there. " +
		"Decide retry to send it, rejected to give it up, or done again if it was posted by hand"
}

// reopenMismatch puts an operation that a query has found done in doubt, if a callback has proved something else, such as another
// amount. It becomes Pending and not Open, so that it is never sent again.
func reopenMismatch(o *Operation, now int64) {
	if o.Notice == nil || o.Notice.Finding != FoundOverdue {
		return
	}
	o.State, o.Since, o.Overdue, o.Reason = Pending, now, true, o.Notice.Reason
	o.ProviderReference = cmp.Or(o.Notice.ProviderReference, o.ProviderReference)
}

// progress applies news that does not resolve an operation.
func (p *Payment) progress(o *Operation, r Result, delivery int32, now int64) {
	switch r.Finding {
	case FoundPending:
		o.State, o.Overdue, o.Decision, o.Disputed = Pending, false, nil, false
		o.Action, o.RequestID = cmp.Or(r.Action, o.Action), cmp.Or(r.RequestID, o.RequestID)
		o.ExpectedBy, o.Cancellable = r.ExpectedBy, r.Cancellable
		o.ProviderReference = cmp.Or(r.ProviderReference, o.ProviderReference)
	case FoundOverdue:
		o.Overdue, o.Reason, o.Resendable, o.Member.Repeatable = true, r.Reason, r.Resendable, false
		o.RequestID = cmp.Or(r.RequestID, o.RequestID)
		o.ProviderReference = cmp.Or(r.ProviderReference, o.ProviderReference) // the receipt of a mismatch
	case FoundNotSent:
		if o.FirstSentBy(delivery) && p.MayVoid(o) {
			o.State, o.Deliveries = Unsent, nil
		}
	case FoundParked:
		p.park(o, r, delivery, now)
	case FoundThrottled:
		// A later delivery that has not seen the mark may give the operation up, so none may send copies because of it.
		if o.FirstSentBy(delivery) {
			o.Busy = true
		}
	case FoundWithdrawn:
		if o.State == Open {
			withdraw(p, o, r, now)
		}
	case FoundLost:
		if o.State == Open {
			o.State, o.Deliveries, o.Overdue, o.Decision = Unsent, nil, false, nil
			o.Since, o.Losses = now, o.Losses+1
			if p.Terms.Ruleset().Queues {
				o.ParkedAt = cmp.Or(o.ParkedAt, o.SentAt)
				o.wait(r, now)
			}
		}
	}
}

// MayVoid reports whether the payment can do without an operation. The others are sent until their place answers.
func (p *Payment) MayVoid(o *Operation) bool {
	return o.Target == "" && !p.MustComplete()
}

// resolve gives an operation its outcome. The failure of an operation that the payment can do without is the payment's failure.
func (p *Payment) resolve(o *Operation, state State, outcome Outcome, now int64) {
	if state != Done && p.withstands(o, now) {
		return
	}
	// A callback that came during this delivery may contradict a failure. One that proved nothing may also have been about a return.
	mayBeReturned := p.Terms.Ruleset().Returns && o.Notice == nil
	calledBack := o.Unresolved() && o.Unverified && (state != Done || mayBeReturned)
	// So may a request of another delivery that is still on its way, at a place that does not remember its rejections.
	endsHold := o.Kind == Book || o.Kind == Release
	contested := o.Unresolved() && len(o.Deliveries) > 1 && state == Rejected && !endsHold
	outcome.ProviderReference = cmp.Or(outcome.ProviderReference, o.ProviderReference)
	outcome.RequestID = cmp.Or(outcome.RequestID, o.RequestID)
	o.State, o.Outcome, o.Since = state, outcome, now
	o.Deliveries, o.Overdue, o.Decision = nil, false, nil
	o.Unverified = outcome.ByOperator || calledBack || contested
	o.adoptReceipt()
	if state == Done && isPayout(o) {
		p.notePayout(o)
	}
	if state == Done || p.mayPayAgain(o) {
		return
	}
	if endsHold {
		o.Rejections++
	}
	decides := o.Kind == Transfer || o.Leg == PayeeLeg || p.Leg(o.Leg).Side == Debit
	if decides && o.Target == "" && p.Failure == nil {
		p.Failure = p.rejectionOf(o)
	}
}

// describe names an operation in a reason.
func (p *Payment) describe(o *Operation) string {
	if o.Kind == Transfer {
		return "the transfer at " + p.PlaceOf(o).String()
	}
	return fmt.Sprintf("the %s of leg %s at %s", o.Kind, o.Leg, p.PlaceOf(o))
}

// PlaceOf returns where an operation is sent.
func (p *Payment) PlaceOf(o *Operation) Place {
	l := p.Leg(cmp.Or(o.Leg, PayerLeg))
	place := l.Place
	place.Rail = cmp.Or(o.Rail, place.Rail)
	if _, isThere := LocalAccount(l.DivertedFrom, o.Account); isThere && l.DivertedFrom != "" {
		place.System = l.DivertedFrom
	}
	if l.InJournal() && o.Account != l.Account { // It was admitted before the leg became a receivable.
		place.System = l.DivertedFrom
	}
	return place
}

// DecisionResult turns an operator's decision into the result of its operation.
func DecisionResult(o *Operation) Result {
	r := Result{Reference: o.Reference, Finding: FoundDone, Outcome: Outcome{ProviderReference: o.Decision.Reference, ByOperator: true}}
	r.DecidedBy = o.Decision.By
	if o.Decision.Decision == contract.DecideRejected { // the caller reads this reason, and the operator's own is for staff
		r.Finding, r.Code, r.Reason = FoundRejected, contract.CodeOther, contract.ReasonDecided
	}
	return r
}
