package payment

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// planSettle resolves the open operations. Then it completes the payment if the payee was paid, and unwinds it otherwise.
func (p *Payment) planSettle() Plan {
	if !p.Flow.Ended {
		return notAdmitted("only the settlement flow settles a payment: end this flow instead")
	}
	if r := nextReturn(p); r != nil {
		return Plan{Return: r}
	}
	operations := p.allUnresolved()
	if len(operations) == 0 {
		operations = p.surplus()
	}
	if len(operations) == 0 && p.MustComplete() {
		if legs := undelivered(p); len(legs) > 0 {
			return Plan{Suspense: legs}
		}
		operations = p.completion()
	} else if len(operations) == 0 {
		operations = admittedUnwinding(p)
	}
	// A debt must not wait for a silent place to confirm an operator's decision.
	collects := len(operations) == 0 && awaitsCollection(p)
	for _, o := range p.Operations {
		if o.Unverified && !slices.Contains(operations, o) {
			operations = append(operations, o)
		}
	}
	if len(operations) == 0 && isUnreportedRefund(p) {
		return Plan{ReportRefund: true}
	}
	if len(operations) == 0 && p.awaitsReviewOfStarts() && !awaitsCollection(p) {
		return Plan{ReviewStarts: true}
	}
	return Plan{Operations: operations, Collect: collects}
}

// isUnreportedRefund keeps the journal of a scheme's refund open until its payout knows of it, so that no crash can lose that report.
func isUnreportedRefund(p *Payment) bool {
	return p.Terms.Evidence.RefundedTransfer != "" && !p.Remainder.RefundReported && p.finalState() == contract.Committed
}

// IsPosted is [Payment.Closed], apart from the collection of a receivable, which changes none of the payment's postings.
func (p *Payment) IsPosted() bool { return p.isClosed(true) }

func (p *Payment) isClosed(mayCollect bool) bool {
	if p.Unreadable != "" || p.Restore != nil || p.awaitsClaim() {
		return false
	}
	ended := *p
	ended.Flow.Ended = true
	next := ended.planSettle()
	return next.Empty() || mayCollect && next.Collect && len(next.Operations) == 0
}

// surplus returns the operation that undoes an attempt which succeeded late, after its leg had got a further attempt or was dropped.
func (p *Payment) surplus() []*Operation {
	for _, o := range p.Operations {
		if o.Target != "" || o.Kind == Transfer || !o.done() {
			continue
		}
		l := LegOf(p, o)
		dropped := l != findLeg(p.Legs, l.ID)
		state, standing := p.effect(o)
		if state == LegIdle || p.first(l) == o && !dropped {
			continue
		}
		if state == LegHeld {
			return []*Operation{p.ending(l, standing, Release)}
		}
		return []*Operation{p.propose(l, Reverse, standing)}
	}
	return nil
}

// completion returns the next operations of a payment that must complete. None of its operations may be unresolved.
func (p *Payment) completion() []*Operation {
	var operations []*Operation
	if !p.covered() { // a late success: the hold was released meanwhile
		for _, l := range p.side(Debit) {
			if p.State(l) == LegIdle && p.mayRepeat(l) {
				operations = append(operations, p.propose(l, l.firstKind(), nil))
			}
		}
		return operations
	}
	if payee := p.Leg(PayeeLeg); p.State(payee) != LegDone {
		if p.mayRepeat(payee) {
			operations = append(operations, p.propose(payee, payee.firstKind(), nil))
		}
		return operations
	}
	for i := range p.Legs {
		l := &p.Legs[i]
		state, hold := p.standing(l)
		if state == LegHeld {
			operations = append(operations, p.ending(l, hold, endOfHold(p, hold)))
		}
		if state == LegIdle && p.mayRepeat(l) {
			operations = append(operations, p.propose(l, l.firstKind(), nil))
		}
	}
	return operations
}

// endOfHold returns Book, or Release for a hold that is too small, as that of a lost payment with a lower fee. The leg then gets a new one.
func endOfHold(p *Payment, hold *Operation) Kind {
	isTooSmall := func(o *Operation) bool { return o.Target == hold.Reference && o.Code == contract.CodeAmountOverHold }
	if p.Terms.Ruleset().StopsAfterRestore && slices.ContainsFunc(p.Operations, isTooSmall) {
		return Release
	}
	return Book
}

// mayRepeat reports whether a leg can get a further attempt. A failure that is not verified may still turn into a success.
func (p *Payment) mayRepeat(l *Leg) bool {
	return p.last(func(o *Operation) bool { return o.Leg == l.ID && o.Unverified && o.failed() }) == nil
}

// unwinding returns the next operations of a payment that does not complete. None of its operations may be unresolved.
// Credits are reversed first, so that they stay covered.
func (p *Payment) unwinding() []*Operation {
	var operations []*Operation
	for _, side := range []Side{Credit, Debit} {
		legs := p.side(side)
		if p.all(legs, LegIdle) {
			continue
		}
		for _, l := range legs {
			state, standing := p.standing(l)
			if state == LegHeld {
				operations = append(operations, p.ending(l, standing, Release))
			}
			if state == LegDone && !standing.Unverified && p.mayRepeat(l) {
				operations = append(operations, p.propose(l, Reverse, standing))
			}
		}
		break
	}
	return operations
}

// ending returns the booking or release of a hold. One that was rejected keeps its reference: an account system accepts it under that
// reference once the obstacle, such as a frozen account, is gone.
func (p *Payment) ending(l *Leg, hold *Operation, kind Kind) *Operation {
	if rejected := p.follower(hold, kind); rejected != nil {
		again := *rejected
		again.State, again.Deliveries = "", nil
		return &again
	}
	return p.propose(l, kind, hold)
}
