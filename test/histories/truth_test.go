//go:build integration || slow

package histories

import (
	"slices"
	"strings"
)

// This file relates the hub's payments to the books of the places. The operator and the judge both use it.

// bookingOf returns the payment that stands for a movement, or nil.
func (w *world) bookingOf(m *movement) *payment {
	return first(w.payments, func(p *payment) bool { return p.State != aborted && w.standsFor(p, m) && !w.isUnbooked(p) })
}

// isUnbooked reports whether a payment is the booking of a return that is undone, or has undone one.
func (w *world) isUnbooked(p *payment) bool {
	if p.Kind != "return" {
		return false
	}
	isReturn := func(other *payment) bool { return other != nil && other.Kind == "return" }
	_, isBooked := w.returnBookedBy(p)
	return !isBooked && (isReturn(w.paymentNamed(p.Links.Original)) || slices.ContainsFunc(w.sequelsOf(p), isReturn))
}

func (w *world) standsFor(p *payment, m *movement) bool {
	names := func(m *movement) bool {
		return slices.ContainsFunc(p.Legs, func(l leg) bool {
			if strings.HasPrefix(l.ProviderReference, inventedID) { // The rail may have used that id for another amount.
				amount, _ := m.shown()
				return l.ProviderReference == m.receipt && abs(amount) == l.Amount
			}
			return l.ProviderReference == m.receipt || l.ProviderReference == m.reference
		})
	}
	isAttempt := func(m *movement) bool {
		return m.undoes == nil && m.operation != nil && w.transferOf(m.operation) == p.transfer()
	}
	namesAnAttempt := func(other *movement) bool { return isAttempt(other) && names(other) } // Two rails may have paid it.
	if isAtOtherRail(p, m) {
		return false
	}
	return names(m) || isAttempt(m) && !slices.ContainsFunc(w.rail.movements, namesAnAttempt)
}

// isAtOtherRail reports whether an operator has recorded a return at another rail than a row's.
func isAtOtherRail(p *payment, row *movement) bool {
	isElsewhere := func(l leg) bool { return l.Rail != "" && positionOf(l.Rail) != positionOf(row.rail) }
	return p.Kind == "return" && strings.HasPrefix(p.CreatedBy, "operator:") && slices.ContainsFunc(p.Legs, isElsewhere)
}

// hasOwnMovement reports whether the rail has moved the money of a payment, and no other payment has booked that too.
func (w *world) hasOwnMovement(p *payment) bool {
	return slices.ContainsFunc(w.rail.movements, func(m *movement) bool {
		isRival := func(other *payment) bool {
			return other.ID != p.ID && other.State == committed && w.standsFor(other, m)
		}
		return m.amount != 0 && w.standsFor(p, m) && !slices.ContainsFunc(w.payments, isRival)
	})
}

// isExecuted reports whether a place has the effect of an operation.
func (w *world) isExecuted(reference string) (executed bool) {
	w.rail.with(func() {
		executed = slices.ContainsFunc(w.rail.operations, func(o *operation) bool { return o.reference == reference && o.paid != nil })
	})
	return executed || slices.ContainsFunc(w.entries(), func(e entry) bool { return e.Reference == reference })
}

// paymentNamed returns the payment with an id of /v1 or of /api/v1, or nil.
func (w *world) paymentNamed(id string) *payment {
	return first(w.payments, func(p *payment) bool { return p.ID == id || p.transfer() == id })
}

// isTrue reports whether the accounts have what the rail has moved of a money. nil stands for every money.
func (w *world) isTrue(m *money) bool {
	if m == nil {
		return !slices.ContainsFunc(w.monies, func(m *money) bool { return !w.isTrue(m) })
	}
	return w.surplus(m) == 0 && !slices.ContainsFunc(w.paymentsOf(m), func(p *payment) bool { return !p.final() })
}

// isUnlinked reports whether an approver has booked a row of a money as something else, so that the hub cannot know its whole story.
func (m *money) isUnlinked() bool { return m.creditedAsNew || len(m.rowsWrittenOff) > 0 }

// loss is what operators have written off of a money. A gain is negative.
func (m *money) loss() cents {
	sum := m.writtenOff
	for _, amount := range m.rowsWrittenOff {
		sum -= amount
	}
	return sum
}

func (w *world) transferOf(o *operation) string { return uuidPattern.FindString(o.reference) }

// hasFailedOver reports whether a rail has rejected an operation, and the other one has got its payment since, or has paid it.
func (w *world) hasFailedOver(o *operation) bool {
	isNext := func(next *operation) bool { return next.rail != o.rail && w.transferOf(next) == w.transferOf(o) }
	later := w.rail.operations[slices.Index(w.rail.operations, o)+1:]
	hasPaid := func(other *operation) bool { return isNext(other) && other.paid != nil }
	return o.state == rejected && (slices.ContainsFunc(later, isNext) || slices.ContainsFunc(w.rail.operations, hasPaid))
}

// accountFor returns the account that takes a customer's money, and authorises it. That is the heir's, if greenbank has no
// other that will ever be open.
func (w *world) accountFor(m *money, customer string) string {
	if !w.closedForGood[customer] && tenantOf(customer) == green {
		return customer
	}
	m.mayCredit[heir] = true
	return heir
}

// funds returns what a customer's account at greenbank can pay now.
func (w *world) funds(account string) (available cents) {
	c := w.cores[green]
	c.with(func() {
		if c.standings[account] == open && (firstPhones[account] != "" || account == partner || account == heir) {
			available = c.available(account)
		}
	})
	return available
}

// left is the part of a payment that no refund, return, assignment or correction has taken.
func (w *world) left(p *payment) cents { return w.leftAfter(w.payments, p) }

// leftAfter counts only the draws among some of the oldest payments.
func (w *world) leftAfter(payments []*payment, p *payment) cents {
	left := p.Amount
	for i, drawn := range payments {
		isDraw := drawn.Links.Original == p.ID || drawn.Links.Original == p.transfer()
		if !isDraw || drawn.State != committed || drawn.Kind == "recovery" {
			continue
		}
		role := drawn.Legs[0].Role
		takesShare := drawn.Kind == "correction" && (role == "fee" || role == "split" || w.takesShare[drawn.ID])
		if role == suspense && len(p.Legs) > 2 && p.Legs[1].Account != suspense && drawn.Kind != "return" { // Only a share was there.
			continue
		}
		addsDifference := drawn.Kind == "correction" && role == rolePosition && !p.has("credit", rolePosition)
		isFromHolder := w.fromHolder[drawn.ID] || drawn.Kind == "refund" && drawn.Legs[0].Account != p.Legs[1].Account
		if takesShare || addsDifference || isFromHolder {
			continue
		}
		taken := w.leftAfter(payments, drawn)
		if drawn.Kind == "return" { // It has taken the rest from later holders.
			taken = min(taken, max(w.leftAfter(payments[:i], p), 0))
		}
		left -= taken
	}
	return left
}
