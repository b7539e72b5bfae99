package payment

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// undelivered lists the credit legs of money that has arrived and that the flow did not authorise. Crediting them would bypass its checks.
func undelivered(p *Payment) []*Leg {
	payee := p.Leg(PayeeLeg)
	if p.Remainder.Undeliverable && payee.Role != RoleSuspense && p.MayGoToSuspense(payee) {
		return []*Leg{payee}
	}
	if p.Terms.Received == "" && !rejectedCollection(p) {
		return nil
	}
	var legs []*Leg
	for _, l := range p.side(Credit) {
		unauthorised := l.ID == PayeeLeg && p.first(l) == nil
		if l.Role == RoleSuspense || !unauthorised && l.Account != "" {
			continue
		}
		if takesAll(p, l) {
			return []*Leg{l}
		}
		legs = append(legs, l)
	}
	return legs
}

// rejectedCollection reports whether a hook, the flow or a cancellation has stopped a collection. A rail's rejection that a late success
// has overturned does not count, and neither does a flow that has ended without an error.
func rejectedCollection(p *Payment) bool {
	if !takesAll(p, p.Leg(PayeeLeg)) {
		return false
	}
	if p.Flow.Cancelled && !p.waitedToRepeat() {
		return true
	}
	if p.Failure != nil {
		return p.Failure.Step == StepFlow
	}
	return p.Flow.ErrorCode != ""
}

// takesAll reports whether a leg takes all the payment's money with it to suspense. A returned payout is changed back first, because
// its payer is owed the currency that it has paid.
func takesAll(p *Payment, l *Leg) bool {
	return p.Terms.Ruleset().WholeSuspense && l.ID == PayeeLeg && p.Leg(PayerLeg).OnRail() && !UndoesExchange(p.Terms)
}

// SuspenseAmount is what the suspense account gets if a leg goes there.
func SuspenseAmount(p *Payment, l *Leg) money.Amount {
	if takesAll(p, l) {
		return p.Leg(PayerLeg).Amount
	}
	return l.Amount
}

// applySuspense sends credit legs to suspense accounts, which are given by the leg's id.
func applySuspense(p *Payment, accounts map[string]string) {
	moves := func(l *Leg) bool { return accounts[l.ID] != "" && p.MayGoToSuspense(l) }
	if payee := p.Leg(PayeeLeg); moves(payee) && takesAll(p, payee) {
		dropAddedLegs(p)
	}
	for i := range p.Legs {
		if l := &p.Legs[i]; moves(l) {
			l.Account, l.Role, l.Escrow = accounts[l.ID], RoleSuspense, false
			l.DivertedFrom, l.System = cmp.Or(l.System, l.DivertedFrom), ""
		}
	}
}

// dropAddedLegs removes the fees, splits and exchange, so that the payee's leg has all that the payer has paid.
func dropAddedLegs(p *Payment) {
	payer, payee := *p.Leg(PayerLeg), *p.Leg(PayeeLeg)
	for _, l := range p.Legs {
		changes := l.ID != PayerLeg && len(p.Legs) > 2
		if changes && p.first(&l) != nil {
			l.Party, l.Name = contract.Party{}, ""
			p.Dropped = append(p.Dropped, l)
		}
	}
	payee.Amount, payee.Quoted = payer.Amount, money.Amount{}
	p.Legs = []Leg{payer, payee}
	p.Draft.Version++
}

// LegOf returns a leg as it was when one of its operations was admitted.
func LegOf(p *Payment, o *Operation) *Leg {
	i := slices.IndexFunc(p.Dropped, func(l Leg) bool { return l.ID == o.Leg && l.Account == o.Account })
	if i < 0 {
		return p.Leg(o.Leg)
	}
	return &p.Dropped[i]
}

// wholeInSuspense reports whether all the payment's money has gone to suspense.
func wholeInSuspense(p *Payment) bool {
	payee := p.Leg(PayeeLeg)
	return payee.Role == RoleSuspense && takesAll(p, payee)
}

// LeavesSuspense reports whether a payment assigns or returns money that is in suspense. That account also has the money of other
// payments, so nothing may be added to the debit.
func LeavesSuspense(t Terms) bool {
	payer := findLeg(t.Legs, PayerLeg)
	return payer != nil && payer.Role == RoleSuspense
}

// GoesBackToSuspense reports whether a payment undoes an assignment, or a correction out of suspense.
func GoesBackToSuspense(t Terms) bool { return t.Refund != nil && t.Refund.ToSuspense }

// HasRejectedCredit reports whether the latest attempt to credit the payee is rejected. Money that must be credited then goes to suspense.
func HasRejectedCredit(p *Payment) bool {
	credit := p.last(func(o *Operation) bool { return o.Kind == Post && o.Leg == PayeeLeg })
	return credit != nil && credit.State == Rejected
}
