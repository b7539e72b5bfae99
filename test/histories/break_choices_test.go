//go:build integration || slow

package histories

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// breakChoices writes a row off only if a place or an approver has made that necessary.
func (w *world) breakChoices(it *workItem, m *money) (all []choice) {
	p, row := w.paymentNamed(it.About.TransactionID), w.rowAt(it)
	all = append(all, choice{offer: "reverse-booking"})
	// It is the bank's fault, and no customer's money. A recall is a gain that offsets the loss.
	if w.isAboutCopy(it) {
		return append(all, choice{offer: "book:write-off"})
	}
	all = append(all, w.creditChoices(it)...)
	if o := it.offer("return"); o != nil && row != nil && row.undoes != nil && w.bookingOf(row) == nil { // An undone booking has its id.
		all = append(all, choice{offer: o.ID, about: fmt.Sprint(len(w.taken[it.ID]) > 0)})
	}
	all = append(all, w.differenceChoices(it, p, m)...)
	switch {
	case m == nil:
	case row != nil:
		all = slices.Concat(all, w.undoChoices(it, m), w.rowChoices(it, row, p, m), w.denialChoices(it))
	case p != nil && p.Kind == "return" && !w.isTrue(m):
		all = slices.Concat(all, w.undoChoices(it, m), w.takeBackChoices(it, p, m))
	case p != nil && len(p.Returns) > 0 && w.surplus(m) < 0 && p.Legs[0].Rail == "":
		all = slices.Concat(all, w.undoChoices(it, m), w.takeBackChoices(it, p, m))
	case p != nil:
		all = append(all, w.takeBackChoices(it, p, m)...)
	}
	switch {
	case w.isTrue(m) && row != nil && row.undoes != nil && w.bookingOf(row.undoes) == nil: // A late notification may credit its deposit.
		remember := func() { w.dismissed = append(w.dismissed, it) }
		all = append(all, choice{offer: dismiss, when: afterAWhile, record: remember})
	case w.isTrue(m):
		all = append(all, choice{offer: dismiss, when: afterAWhile})
	case m == nil || it.difference == nil:
	case row == nil && p != nil && w.isOnlyRefunded(p): // An approver lets the payer keep what it has got of money that never came.
		record := func() {
			m.noteWriteOff(it.difference)
			m.givenUp += p.Refunded.Amount
		}
		all = append(all, choice{offer: "book:write-off", when: afterAWhile, record: record})
	case row != nil && p != nil && slices.ContainsFunc(w.sequelsOf(p), w.isRefundedDenial): // No undo reaches that money.
		record := func() {
			m.noteWriteOff(it.difference)
			m.givenUp += first(w.sequelsOf(p), w.isRefundedDenial).Refunded.Amount
		}
		all = append(all, choice{offer: "book:write-off", when: afterAWhile, record: record})
	case row != nil && w.bookingOf(row) == nil && (m.excuse != "" || m.creditedAsNew), len(m.rowsWrittenOff) > 0:
		all = append(all, choice{offer: "book:write-off", when: afterAWhile, record: func() { m.noteWriteOff(it.difference) }})
	}
	return all
}

// denialChoices take back what is left of a return that denies a row, once a refund stands against undoing it.
func (w *world) denialChoices(it *workItem) (all []choice) {
	for _, o := range it.Offers {
		target, isTakeBack := strings.CutPrefix(o.ID, "take-back:")
		id, _, _ := strings.Cut(target, "/")
		booking := w.paymentNamed(id)
		if isTakeBack && booking != nil && booking.Kind == "return" && w.deniesMovement(booking) {
			all = append(all, choice{offer: o.ID, when: afterRows, prepare: func() { w.owners[booking.ID].allowUndo(booking) }})
		}
	}
	return all
}

// isOnlyRefunded reports whether the rail has moved no money for a payment, and all that is not taken back of it was refunded.
func (w *world) isOnlyRefunded(p *payment) bool {
	return p.Refunded.Amount > 0 && !w.hasOwnMovement(p) && w.left(p) <= 0
}

// isRefundedDenial reports whether a return says wrongly that a payout never moved, and refunds have paid out what was left of that.
func (w *world) isRefundedDenial(booking *payment) bool {
	isRefunded := booking.Refunded.Amount == booking.Amount || booking.Refunded.Amount > 0 && w.left(booking) <= 0
	return booking.Kind == "return" && w.deniesMovement(booking) && isRefunded
}

// rowChoices give a row the payment that its money needs. compared is the one that the hub has compared it with, and may be nil.
func (w *world) rowChoices(it *workItem, row *movement, compared *payment, m *money) (all []choice) {
	match := func(p *payment) choice {
		return choice{offer: "book:match", inputs: object{"transactionId": p.transfer()}}
	}
	if booked := w.bookingOf(row); booked != nil {
		if booked == compared {
			return nil
		}
		return []choice{match(booked)}
	}
	if row.undoes != nil {
		isLargeEnough := func(p *payment) bool { // The row of a deposit may be credited again, with the rail's own amount.
			return p.State == committed && w.standsFor(p, row.undoes) && p.Amount >= abs(row.amount)
		}
		if original := cmp.Or(first(w.payments, isLargeEnough), w.bookingOf(row.undoes)); original != nil {
			inputs := object{"transactionId": original.transfer(), "reference": row.receipt}
			undone := filter(original.Returns, func(r paymentReturn) bool { return r.State == "matched" }) // Each may have made room.
			about := fmt.Sprint(slices.ContainsFunc(w.paymentsOf(m), w.isInvented), len(undone))
			all = append(all, choice{offer: "book:return", inputs: inputs, about: about})
		}
		if compared != nil && strings.HasPrefix(row.receipt, inventedID) && w.isUnbooked(compared) { // That booking must be made again.
			return all
		}
		for _, p := range w.paymentsOf(m) { // An operator has recorded that money under an id of its own.
			amount, _ := row.shown()
			if p.hasInventedID() && !w.isUnbooked(p) && w.isTrue(m) && !w.hasOwnMovement(p) && p.Amount >= abs(amount) {
				c := match(p)
				c.record = func() { w.matches[it.About.BreakID] = p.ID }
				all = append(all, c)
			}
		}
		return all
	}
	if row.amount > 0 {
		all = append(all, choice{offer: "book:credit", inputs: object{"account": w.accountFor(m, m.payee)}})
	}
	if row.operation == nil {
		return all
	}
	switch failed := w.paymentNamed(w.transferOf(row.operation)); {
	case failed == nil || failed.State != aborted:
	case failed == compared:
		all = append(all, choice{offer: "decide:done"})
	default:
		all = append(all, match(failed))
	}
	return all
}

// takeBackChoices undo a payment whose money its rail has not moved.
func (w *world) takeBackChoices(it *workItem, p *payment, m *money) (all []choice) {
	if w.isTrue(m) || w.hasOwnMovement(p) || p.State != committed || p.Kind == "return" && (!p.hasInventedID() || w.surplus(m) < 0) {
		return nil
	}
	if owed := w.owedOf(m); owed > 0 && owed == w.surplus(m) { // Closing its receivables makes the accounts true.
		return nil
	}
	offers := []string{relink, "decide:rejected", "reverse", "correct:position", "correct:owed"}
	for _, o := range it.Offers {
		if strings.HasPrefix(o.ID, "take-back:") {
			offers = append(offers, o.ID)
		}
		id, isUndo := strings.CutPrefix(o.ID, "undo:")
		if first := w.paymentNamed(id); isUndo && first != nil && p.Kind != "return" && w.settlesReversalOf(first, p) {
			c := m.undoChoice(first)
			c.when = afterRows
			all = append(all, c)
		}
	}
	for _, offer := range offers {
		all = append(all, choice{offer: offer, when: afterRows, prepare: func() { m.reversed = true }})
	}
	return all
}

// owedOf is the sum of a money's open receivables.
func (w *world) owedOf(m *money) (sum cents) {
	for _, r := range w.receivables {
		if w.owners[r.TransactionID] == m {
			sum += r.Owed.Amount
		}
	}
	return sum
}

// settlesReversalOf reports whether a payment settles the debt of a reversal that the rail has made, and that is booked on p.
func (w *world) settlesReversalOf(settlement, p *payment) bool {
	return settlement.Kind == "recovery" && slices.ContainsFunc(p.Returns, func(r paymentReturn) bool {
		return r.State == "booked" && r.Payment == settlement.Links.Original && w.rail.byReceipt(r.ProviderReference) != nil
	})
}

// undoChoices take back the corrections and write-offs that an item names. Money whose account is closed goes to its heir.
func (w *world) undoChoices(it *workItem, m *money) (all []choice) {
	for _, o := range it.Offers {
		verb, id, _ := strings.Cut(o.ID, ":")
		switch p := w.paymentNamed(id); {
		case p == nil:
		case p.Kind == "return" && (w.hasOwnMovement(p) || w.rebooksRow(p)):
		case p.Kind == "return" && (w.isTrue(m) && !w.deniesMovement(p) || w.booksUnpaidMoney(p)):
		case w.undoesInvention(p): // That would book a return again which never happened.
		case it.Kind == "exceptions" && w.assignsTrueReturn(p):
		case w.takesBack(p) && it.Cause == "missing-in-statement" && w.surplus(m) > 0: // It has taken back too little.
		case verb == "undo":
			all = append(all, m.undoChoice(p))
		case verb == "correct" && it.offer("undo:"+id) == nil:
			all = append(all, choice{offer: o.ID, inputs: object{"account": heir}, prepare: func() { m.mayCredit[heir] = true }})
		}
	}
	return all
}

// undoesInvention reports whether a payment has undone the booking of a return that the rail has not made.
func (w *world) undoesInvention(p *payment) bool {
	booking := w.paymentNamed(p.Links.Original)
	if p.Kind != "return" || booking == nil || booking.Kind != "return" {
		return false
	}
	isUnmade := func(l leg) bool {
		return strings.HasPrefix(l.ProviderReference, inventedID) && w.rail.byReceipt(l.ProviderReference) == nil
	}
	return slices.ContainsFunc(booking.Legs, isUnmade)
}

// assignsTrueReturn reports whether a payment has taken the money of a return out of suspense that the rail has made.
func (w *world) assignsTrueReturn(p *payment) bool {
	booking := w.paymentNamed(p.Links.Original)
	return p.Kind == "assignment" && booking != nil && booking.Kind == "return" && w.hasOwnMovement(booking)
}

// takesBack reports whether a payment gives money to a rail's position, or settles the debt of a correction that has.
func (w *world) takesBack(p *payment) bool {
	if original := w.paymentNamed(p.Links.Original); p.Kind == "recovery" && original != nil {
		p = original
	}
	return p.Kind == "correction" && p.has("credit", rolePosition)
}

func (m *money) undoChoice(p *payment) choice {
	return choice{offer: "undo:" + p.transfer(), prepare: func() { m.allowUndo(p) }, record: func() { m.noteUndo(p) }}
}

// deniesArrival reports whether a reversal says that money never came, although it has. A true reversal may have evened the accounts.
func (w *world) deniesArrival(booking *payment) bool {
	r, isBooked := w.returnBookedBy(booking)
	original := w.paymentNamed(booking.Links.Original)
	if !isBooked || original == nil || !strings.HasSuffix(r.ProviderReference, ":collect:rejection") {
		return false
	}
	return slices.ContainsFunc(w.rail.movements, func(m *movement) bool { return m.amount == r.Amount && w.bookingOf(m) == original })
}

// booksUnpaidMoney reports whether a return gives a payer back what the rail has never paid. It is right without a row.
func (w *world) booksUnpaidMoney(booking *payment) bool {
	r, isBooked := w.returnBookedBy(booking)
	hasNoRow := strings.HasPrefix(r.ProviderReference, bounce) || strings.HasSuffix(r.ProviderReference, ":rejection")
	if !isBooked || !hasNoRow || !booking.has("credit", "payee") || booking.Legs[1].Rail != "" {
		return false
	}
	payout := w.paymentNamed(booking.Links.Original)
	return payout != nil && !slices.ContainsFunc(w.rail.movements, func(m *movement) bool {
		unpaid := abs(m.reported) - abs(m.amount)
		if m.inEuros {
			unpaid *= eurosPerDollar
		}
		return m.undoes == nil && w.standsFor(payout, m) && unpaid < r.Amount
	})
}
