package payment

import "cmp"

// A loan takes no debit, so money comes back from one by reversing the posting that has repaid it. A debit leg names that posting in
// [Leg.Reverses], and is executed by one [Reverse] without a hold. That cannot be undone, so its payment must then complete.

// PostingOf returns the reference of the operation that has credited a leg, or "" if there is none. A [Transfer] has posted every leg
// under one reference, so no single leg of it can be reversed.
func PostingOf(p *Payment, l *Leg) string {
	state, movement := p.standing(l)
	if state != LegDone || movement.Kind != Post {
		return ""
	}
	return movement.Reference
}

// ReversesPosting reports whether an operation reverses the posting of another payment.
func (o *Operation) ReversesPosting() bool { return o.Kind == Reverse && o.Target == "" }

// Counterparty names the rail or the tenant of the payee or payer that is not at a place. It is empty if both are there.
func Counterparty(p *Payment, at Place) string {
	for _, id := range []string{PayeeLeg, PayerLeg} {
		if l := p.Leg(id); l != nil && l.Place != at {
			return cmp.Or(l.Rail, l.Tenant)
		}
	}
	return ""
}

// OriginOf returns the [Controls.Origin] of a draw on one of a payment's legs.
func OriginOf(p *Payment, drawn *Leg) string {
	return cmp.Or(p.Terms.Origin, Counterparty(p, drawn.Place))
}
