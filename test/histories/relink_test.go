//go:build integration || slow

package histories

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

const relink = "return:relink"

var relinkActions = []action{{
	verb: "misbook-return", weight: 8, options: "amount=||half", onItem: (*world).misbookReturn,
	fitsItem: func(w *world, it *item) bool { return w.mistakenFor(it) != nil },
}}

// intactMovement returns what the rail has moved for an item, if the hub has committed that and nothing of it has gone back.
func (w *world) intactMovement(it *item) *movement {
	m, p := w.movementOf(it), w.paymentOf(it)
	if m == nil || m.amount == 0 || p.State != committed || w.bookingOf(m) != p || !w.isCurrent(m) || w.rail.left(m) != abs(m.amount) {
		return nil
	}
	return m
}

// mistakenFor returns an item of another money on which the return of an item could be booked, or nil.
func (w *world) mistakenFor(it *item) *item {
	own := w.intactMovement(it)
	return first(w.items, func(other *item) bool {
		m := w.intactMovement(other)
		if own == nil || m == nil || other.money == it.money || m.inEuros != own.inEuros {
			return false
		}
		return (m.amount > 0) == (own.amount > 0) && abs(m.amount) >= abs(own.amount)
	})
}

// misbookReturn has an operator book a new return on the wrong payment. The rail then reports it for the right one, where the operator
// moves it.
func (w *world) misbookReturn(it *item, s step) {
	wrong := w.mistakenFor(it)
	w.giveBack(it, step{options: map[string]string{"amount": s.options["amount"]}})
	back := last(w.rail.returnsOf(w.movementOf(it)))
	if back.amount < 0 {
		wrong.money.reversed = true
	}
	for _, l := range w.paymentOf(wrong).Legs { // The move undoes the wrong booking.
		wrong.money.mayDebit[l.Account] = wrong.money.mayDebit[l.Account] || l.Side == "debit"
	}
	w.hub.act("/transfers/"+wrong.id+"/return", back.returnRequest())
	w.report(back.operation, back.report(), "push")
	w.observe()
	moves := func(open *workItem) bool {
		o := open.offer(relink)
		isThisReturn := o != nil && o.Body["returnId"] == back.receipt
		return isThisReturn && w.moneyAt(open) == it.money && w.take(open, choice{offer: relink})
	}
	if !slices.ContainsFunc(w.workItems(), moves) { // The report names a receipt that a credited row has lacked.
		body := back.returnRequest()
		body["relink"] = true
		move := func() string { return w.hub.act("/transfers/"+it.id+"/return", body) }
		refusal := move()
		if strings.Contains(refusal, "because its booking") { // The wrong booking is still under way.
			w.postponed = append(w.postponed, move)
		}
		if refusal != "" {
			w.unmoved = append(w.unmoved, unmovedReturn{wrong, it, back.receipt, move})
		}
	}
}

// unmovedReturn is a return on the wrong payment that the right one could not take when the operator noticed that.
type unmovedReturn struct {
	wrong, right *item
	id           string
	move         func() (problem string)
}

// isMisplaced reports whether an item is about such a return, and is open at the wrong payment.
func (w *world) isMisplaced(it *workItem) bool {
	return it.Cause == "rail.return" && slices.ContainsFunc(w.unmoved, func(u unmovedReturn) bool {
		return u.wrong.money == w.moneyAt(it) && strings.Contains(w.read[it.ID], u.id)
	})
}

// moveReturns tries those again, because their exceptions may have been dismissed.
func (w *world) moveReturns() bool {
	return slices.ContainsFunc(w.unmoved, func(u unmovedReturn) bool {
		isBooked := func(r paymentReturn) bool { return r.State == "booked" && r.ProviderReference == u.id }
		if !slices.ContainsFunc(w.paymentOf(u.wrong).Returns, isBooked) {
			return false
		}
		for _, r := range w.paymentOf(u.right).Returns { // A return that the rail lacks has taken its place.
			if booking := w.paymentNamed(r.Payment); r.State == "booked" && booking != nil && w.rail.byReceipt(r.ProviderReference) == nil {
				u.right.money.allowUndo(booking)
				return w.undoAfterObstacles(booking) == ""
			}
		}
		refusal := u.move()
		for range len(uuidPattern.FindAllString(refusal, -1)) { // It may name several obstacles.
			if w.undoFirst(refusal) {
				refusal = u.move()
			}
		}
		return refusal == ""
	})
}

// moveReturnToTwin moves a rail's reversal from a second credit to the payment that has the row. If the two have other amounts, the hub
// cannot know that they are the same money, and so has no offer.
func (w *world) moveReturnToTwin(it *workItem) bool {
	p := w.paymentNamed(it.About.TransactionID)
	if it.Cause != "missing-in-statement" || p == nil {
		return false
	}
	return slices.ContainsFunc(p.Returns, func(r paymentReturn) bool {
		row := w.rail.byReceipt(r.ProviderReference)
		if r.State != "booked" || row == nil || row.undoes == nil {
			return false
		}
		twin := first(w.payments, func(other *payment) bool {
			return other != p && other.State == committed && w.standsFor(other, row.undoes)
		})
		body := row.returnRequest()
		body["relink"] = true
		return twin != nil && w.hub.act("/transfers/"+twin.transfer()+"/return", body) == ""
	})
}

// undoAfterObstacles undoes a payment, and first those that the hub names as obstacles.
func (w *world) undoAfterObstacles(p *payment) (problem string) {
	undo := func() string { return w.hub.act("/transfers/"+p.transfer()+"/correct", object{"to": "source"}) }
	for problem = undo(); w.undoFirst(problem); {
		problem = undo()
	}
	return problem
}

var namedObstacles = regexp.MustCompile(`(undo those first|first run payhub payment undo).*`)

// undoFirst undoes the last payment that a rejection names as its obstacle. It reports whether there is one, and it is undone.
func (w *world) undoFirst(refusal string) bool {
	ids := uuidPattern.FindAllString(namedObstacles.FindString(refusal), -1)
	if len(ids) == 0 || w.paymentNamed(ids[len(ids)-1]) == nil {
		return false
	}
	p := w.paymentNamed(ids[len(ids)-1])
	w.owners[p.ID].allowUndo(p)
	if w.hub.act("/transfers/"+p.transfer()+"/correct", object{"to": "source"}) != "" {
		return false
	}
	w.owners[p.ID].noteUndo(p)
	return true
}

// isReturnOf reports whether the rail has a return with an id for a money, or has none with that id.
func (w *world) isReturnOf(id string, m *money) bool {
	row := w.rail.byReceipt(id)
	return row == nil || w.moneyOf(row) == m
}

// judgeUnbooked checks that the wrong payment no longer shows a return whose booking is undone.
func (w *world) judgeUnbooked(booking *payment) {
	wrong := w.paymentNamed(booking.Links.Original)
	if _, isBooked := w.returnBookedBy(booking); wrong != nil && isBooked {
		w.fail(views, "a payment shows a return that has moved", w.owners[wrong.ID], "%s has %s", wrong.ID, booking.ID)
	}
}

func TestAPlantedBugTripsTheCheckOfAMovedReturn(t *testing.T) {
	h := parse(`
		hub defaults
		batch b1 rows=wes:26,zoe:26
		misbook-return b1.1`)
	r := replay(t, h, func(w *world) {
		w.hub.intercept = func(request string) *response {
			if !strings.HasPrefix(request, "GET /v1/payments?") || strings.HasSuffix(request, "&") {
				return nil
			}
			got := w.hub.get(green, strings.TrimPrefix(request, "GET ")+"&")
			got.body = strings.ReplaceAll(got.body, `"matched"`, `"booked"`)
			return &got
		}
	})
	if !r.has(views + ": a payment shows a return that has moved") {
		t.Errorf("the judge does not find it:\n%s", r)
	}
}
