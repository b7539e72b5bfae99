package reconcile

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// remainder is what is left of one payment's part in the equation
//
//	rows = the journal's movement - what is in transit
//
// after the rows that cancel, the provider's own movements and the bookings are taken out. The terms are rows and not their sums, so
// each row is used once, and no row offsets another. The reader of a statement checks that its rows give its change of balance.
type remainder struct {
	// rows are those that the journal does not have.
	rows []line
	// isMissing is true if the journal has a movement that no row has, and isInTransit if a later statement may still have that.
	isMissing, isInTransit bool
}

// agrees is the verdict. Everything else only names a difference.
func (left remainder) agrees() bool { return len(left.rows) == 0 && !left.isMissing }

// subtract takes the movement of a payment from its rows. One that is in flight may have its row already.
func (r *rules) subtract(p *payment, s *rowSet, inFlight bool) remainder {
	left := remainder{rows: slices.Concat(s.paid, s.orphans)}
	hasMoved := p.State == contract.Committed && !p.Transit.Void && !r.isWrittenOff(p)
	mayHaveMoved := inFlight && p.State != contract.InDoubt
	if !hasMoved && !mayHaveMoved {
		return left
	}
	if i := slices.IndexFunc(s.paid, p.isMovedBy); i >= 0 {
		left.rows = slices.Delete(left.rows, i, i+1)
		return left
	}
	if p.isMovedInParts(s.paid) {
		left.rows = s.orphans
		return left
	}
	onlyPending := !slices.ContainsFunc(s.ofPayment(), func(l line) bool { return l.Status != statement.Pending })
	left.isInTransit = inFlight || onlyPending && !r.due(p)
	left.isMissing = !left.isInTransit
	return left
}

func (r *rules) isWrittenOff(p *payment) bool { return r.bookings.amounts[p.Key] != 0 }

// isMovedBy reports whether a row is the payment's movement.
func (p *payment) isMovedBy(l line) bool {
	return p.matches(l) && !p.opposes(l) && !p.hasOtherPayee(l) && !p.isOutsideOf(l)
}

// isMovedInParts reports whether several rows together are the payment's movement. An operator's match must say that they belong together.
func (p *payment) isMovedInParts(rows []line) bool {
	if !slices.ContainsFunc(rows, func(l line) bool { return l.isMatched }) {
		return false
	}
	sum := rows[0]
	for _, l := range rows[1:] {
		isSameWay := l.Directed == sum.Directed && (l.Amount.Minor < 0) == (sum.Amount.Minor < 0)
		if !isSameWay || l.Amount.Currency != sum.Amount.Currency || p.hasOtherPayee(l) {
			return false
		}
		sum.Amount.Minor, sum.Fee = sum.Amount.Minor+l.Amount.Minor, sum.Fee+l.Fee
	}
	return p.isMovedBy(sum)
}

func (p *payment) hasOtherPayee(l line) bool {
	return isoxml.AreOtherAccounts(l.Payee, p.Transit.Payee)
}

// isOutsideOf reports whether a row has changed a balance, although the payment has stayed within the tenant's books.
func (p *payment) isOutsideOf(l line) bool { return l.inBalance && p.Transit.Place == "" }

// reportRemainder reports a payment whose rows do not agree with it.
func (r *rules) reportRemainder(g *group, p *payment, s *rowSet, v *verdict) {
	left := r.subtract(p, s, v.inFlight)
	if left.isInTransit && !v.inFlight && p.Today && p.Transit.Place != "" {
		v.atCutoff = r.current != nil && covers(r.current, p)
		isOfDay := func(s ops.StoredStatement) bool { return s.Date == r.date }
		v.uncovered = !v.atCutoff && slices.ContainsFunc(r.statements, isOfDay)
	}
	if stale := r.staleBooking(g, p, left); stale != "" && !v.inFlight {
		detail := "the difference that the break " + stale + " has booked is gone: undo that with payhub break reverse"
		f := r.statementFinding(g, p, s, ops.BreakDuplicate, detail)
		f.subject += " booked by " + stale
		if f.Item != nil {
			f.Item.Bookings, f.Item.StaleBooking = []contract.BookingKind{}, stale
		}
		v.findings = append(v.findings, f)
		return
	}
	v.lacksRow = (left.isMissing || left.isInTransit) && len(s.ofPayment()) == 0
	if left.agrees() {
		r.reportWrongOriginal(g, p, s, v)
		return
	}
	kind, detail := r.nameDifference(p, s)
	f := r.statementFinding(g, p, s, kind, detail)
	if v.inFlight { // Nothing can be booked yet, and a dismissal must not hide a difference that outlasts the outcome.
		f.Item, f.Compensable, f.subject = nil, false, f.subject+" in flight"
	}
	r.addOpenRows(&f, p, s, left)
	v.findings = append(v.findings, f)
}

// staleBooking returns the break whose booking the payment has made wrong since, so that the journal has that money twice; or "".
func (r *rules) staleBooking(g *group, p *payment, left remainder) string {
	hasMovement := p.Transit.NeverCame != 0 || p.State == contract.Committed && p.moved().Minor != 0
	if r.isWrittenOff(p) && hasMovement && r.bookings.amounts[p.Key] != -p.moved().Minor {
		return r.bookings.breaks[p.Key]
	}
	for _, l := range g.lines {
		isBooked := r.bookings.amounts[l.ID] != 0
		if isBooked && (left.isMissing || left.isInTransit) && p.isMovedBy(l) {
			return r.bookings.breaks[l.ID]
		}
	}
	return ""
}

// nameDifference returns the kind and the detail of the break of a payment that does not agree with its rows.
func (r *rules) nameDifference(p *payment, s *rowSet) (ops.BreakKind, string) {
	is := "the payment is " + string(p.State) + ", but "
	switch {
	case r.isWrittenOff(p):
		return ops.BreakDuplicate, "the payment was written off as missing, but is on the statement now"
	case p.State == contract.InDoubt:
		return ops.BreakDifferentState, is + "the statement shows money for it: decide it"
	case p.Transit.Void && p.Transit.NeverCame != 0:
		return ops.BreakDifferentState, "a correction says that the money never came, but the statement shows it: undo the correction"
	case p.Transit.Void:
		return ops.BreakDifferentState, "the payment was undone because its money never moved, but the statement shows money for it"
	case p.State == contract.Aborted && len(s.paid) > 0:
		return ops.BreakDifferentState, is + "the statement shows it as paid"
	case len(s.ofPayment()) == 0:
		return ops.BreakMissingInStatement, is + "is not on the statement"
	case len(s.orphans) > 0, len(s.paid) == 0 && len(s.reversed) > 0:
		return ops.BreakDifferentState, is + "the statement shows a reversal of it"
	case len(s.paid) == 0:
		return ops.BreakDifferentState, is + "the statement shows it as failed or pending"
	case len(s.paid) > 1:
		return ops.BreakDuplicate, fmt.Sprintf("the payment is on the statement %d times", len(s.paid))
	case p.opposes(s.paid[0]) && p.Transit.Incoming:
		return ops.BreakDifferentDirection, "the payment brought money in, but the statement shows it as money out"
	case p.opposes(s.paid[0]):
		return ops.BreakDifferentDirection, "the payment sent money out, but the statement shows it as money in"
	case p.hasOtherPayee(s.paid[0]):
		return ops.BreakDifferentAccount, "the statement shows the money as paid to another account than the payee's"
	case p.matches(s.paid[0]):
		return ops.BreakDifferentState, "the payment has stayed within the tenant's books, but the statement shows money for it"
	}
	return ops.BreakDifferentAmount, "the statement has another amount than the payment"
}
