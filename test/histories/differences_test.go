//go:build integration || slow

package histories

import (
	"regexp"
	"slices"
	"strings"
)

// With the option books=differ, the rail's books may have another amount or day than it has reported.
var differenceActions = []action{
	{verb: "rail-books", weight: 12, options: "amount=less|less|more|more|none", fitsItem: mayBeMisbooked, onItem: (*world).misbook},
	{
		verb: "rail-books-late", weight: 6,
		fitsItem: func(w *world, it *item) bool { return isYoung(w) && mayBeMisbooked(w, it) },
		onItem:   func(w *world, it *item, _ step) { w.movementOf(it).day = nextDay },
	},
	{
		verb: settleDifference, weight: 10, names: "k",
		fitsItem: func(w *world, it *item) bool {
			m := w.movementOf(it)
			return m != nil && m.reported != 0
		},
		onItem: func(w *world, it *item, s step) {
			w.takeAnyOffer(it, step{options: map[string]string{"as": s.options["as"], "offer": settleDifference}})
		},
	},
}

const settleDifference = "settle-difference"

// nextDay is the day of a movement that the rail books on the next day on which the hub runs.
const nextDay = "next"

func (p *provider) lateRows() []*movement {
	return filter(p.movements, func(m *movement) bool { return m.day == nextDay })
}

// mayBeMisbooked selects today's movements that the rail has reported. A bank's entry is its report, so the two cannot differ.
func mayBeMisbooked(w *world, it *item) bool {
	m := w.intactMovement(it)
	if w.settings.options["books"] != "differ" || m == nil || m.reported != 0 || m.day != today() {
		return false
	}
	if m.operation == nil {
		return m.notified
	}
	return !w.rail.isBank() || m.operation.submission == ""
}

// misbook reveals that the rail has moved another amount than it has reported. A movement of nothing has no row.
func (w *world) misbook(it *item, s step) {
	m := w.movementOf(it)
	w.rail.with(func() {
		m.reported = m.amount
		m.amount = map[string]cents{"less": m.amount / 2, "more": m.amount * 10}[s.options["amount"]]
	})
	it.money.excess += max(abs(m.amount)-abs(m.reported), 0)
}

// isOverstated reports whether the books still have more of a deposit than its rail has moved, because the rail has reported more. The
// hub then takes a reversal of all that has moved for one of a part.
func (w *world) isOverstated(deposit *movement) bool {
	return deposit.reported > deposit.amount && w.surplus(w.moneyOf(deposit)) > 0
}

// differenceChoices settle another amount with the customer, who owes what its account lacks. A larger row is written off if its payout
// was exchanged, and so has no rate for the difference, or if it has refunded money in suspense, and so has no customer.
func (w *world) differenceChoices(it *workItem, p *payment, m *money) []choice {
	row := first(w.rail.movements, func(row *movement) bool { return row.reported != 0 && p != nil && w.standsFor(p, row) })
	if row == nil {
		return nil
	}
	if w.isTrue(m) { // Another mistake of the rail may hide this one in the accounts.
		return w.hiddenDifferenceChoices(row, m)
	}
	if (row.inEuros || p.Legs[0].Account == suspense) && row.amount < row.reported {
		return []choice{{offer: "book:write-off", record: func() { m.noteWriteOff(it.difference) }}}
	}
	allow := func() { m.reversed = m.reversed || row.amount < row.reported }
	about := w.surplus(m).String()
	var all []choice
	for _, o := range it.Offers {
		if strings.HasPrefix(o.ID, settleDifference) || strings.HasPrefix(o.ID, "take-back:") && row.amount != 0 {
			c := choice{offer: o.ID, about: about, prepare: allow}
			if slices.Contains(o.Inputs, "account") {
				c.inputs = object{"account": w.accountFor(m, m.payee)}
			}
			if h := w.holdingTakenBy(o, p); h != nil && row.amount > row.reported && w.surplus(m) > 0 { // Operators have settled too much.
				c.prepare = func() { m.mayDebit[h.Account] = true }
			}
			all = append(all, c)
		}
	}
	return all
}

// holdingTakenBy returns the part of a payment's money that an offer takes back, or nil for any other offer.
func (w *world) holdingTakenBy(o *workOffer, p *payment) *holding {
	return first(w.whereaboutsOf(p.transfer()).Held, func(h *holding) bool { return o.ID == "take-back:"+h.TransactionID+"/"+h.Leg })
}

// hiddenDifferenceChoices settle one of two wrong reports that cancel. The other one then shows.
func (w *world) hiddenDifferenceChoices(row *movement, m *money) []choice {
	cancels := func(other *movement) bool {
		return other.reported != 0 && w.moneyOf(other) == m && other.amount-other.reported == row.reported-row.amount
	}
	if !slices.ContainsFunc(w.rail.movements, cancels) {
		return nil
	}
	allow := func() { m.reversed = m.reversed || row.amount < row.reported }
	return []choice{{offer: settleDifference, prepare: allow}, {offer: settleDifference + ":owed", prepare: allow}}
}

// refundedInExcess is what the rail has paid a money's payer beyond the refunds that it has reported.
func (w *world) refundedInExcess(m *money) (sum cents) {
	for _, row := range w.rail.movements {
		isToPayer := row.wallet == m.payer || row.wallet == "" // The refund of a credited row names only its receipt.
		if w.moneyOf(row) == m && isToPayer && row.reported < 0 {
			sum += max(row.reported-row.amount, 0)
		}
	}
	return sum
}

var shortfallID = regexp.MustCompile(`:[0-9.]+:rejection$`)

// refundedOfNothing is what a payer keeps of the refunds of money that never came. An approver has booked that as a receivable.
func (w *world) refundedOfNothing(m *money) (sum cents) {
	for _, p := range w.paymentsOf(m) {
		r, isBooked := w.returnBookedBy(p)
		if isBooked && shortfallID.MatchString(r.ProviderReference) {
			sum += min(w.paymentNamed(p.Links.Original).Refunded.Amount, p.receivables())
		}
	}
	return sum
}

func (p *payment) receivables() (sum cents) {
	for _, l := range p.Legs {
		if l.Side == "debit" && l.Role == roleReceivable {
			sum += l.Amount
		}
	}
	return sum
}
