//go:build integration || slow

package histories

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// With the option operator=errs, the operator makes mistakes that no other action describes.
var mistakeActions = []action{
	{
		verb: "invent-return", weight: 10, names: "x", options: "amount=||half" + twoOperators, onItem: (*world).inventReturn,
		fitsItem: func(w *world, it *item) bool { return w.errs() && w.intactMovement(it) != nil },
	},
	{
		verb: "return-after-all", weight: 4, options: "amount=|||half " + reports, onItem: (*world).returnAfterAll,
		fitsItem: func(w *world, it *item) bool {
			r := it.invented
			return r != nil && w.rail.byReceipt(r.receipt) == nil && w.rail.left(r.undoes) >= r.amount
		},
	},
	{
		verb: "take-offer", weight: 20, names: "o", options: "offer=0|1|2|3|4|5|6|7|8|9|10|11 file=||short", onItem: (*world).takeAnyOffer,
		fitsItem: func(w *world, _ *item) bool { return w.errs() },
	},
}

func (w *world) errs() bool { return w.settings.options["operator"] == "errs" }

// inventedID begins the id of a return that has not happened.
const inventedID = "WRONG-"

// inventReturn records a return that the rail has not made. The new item is its booking.
func (w *world) inventReturn(it *item, s step) {
	original, booking := w.movementOf(it), w.newItem(s.options["as"], "return", it.money)
	booking.invented = &movement{
		receipt: inventedID + strings.ToUpper(booking.name), amount: part(abs(original.amount), s), inEuros: original.inEuros, undoes: original,
	}
	it.money.reversed = it.money.reversed || original.amount > 0
	w.adopt(booking, func() { w.hub.act("/transfers/"+it.id+"/return", booking.invented.returnRequest()) })
}

// returnAfterAll has the rail make an invented return, under the same id, whole or in part. The operator may have undone it by now.
func (w *world) returnAfterAll(booking *item, s step) {
	var back *movement
	w.rail.with(func() {
		back = w.rail.giveBack(booking.invented.undoes, part(booking.invented.amount, s))
		back.receipt, back.reference = booking.invented.receipt, booking.invented.receipt
	})
	w.report(back.operation, back.report(), s.options["by"])
}

// returnBookedBy returns the return that a payment books, unless that is undone.
func (w *world) returnBookedBy(booking *payment) (_ paymentReturn, isBooked bool) {
	for _, p := range w.payments {
		for _, r := range p.Returns {
			if r.State == "booked" && r.Payment == booking.ID {
				return r, true
			}
		}
	}
	return paymentReturn{}, false
}

// isInvented reports whether a payment books an invented return that the rail has not made since.
func (w *world) isInvented(booking *payment) bool {
	r, isBooked := w.returnBookedBy(booking)
	if strings.HasPrefix(r.ProviderReference, letterID) { // The switch has brought that money, or will, under an id of its own.
		return isBooked && !w.isTrue(w.owners[booking.ID])
	}
	if row := w.rail.byReceipt(r.ProviderReference); isBooked && row != nil && isAtOtherRail(booking, row) {
		return true
	}
	return isBooked && strings.HasPrefix(r.ProviderReference, inventedID) && !w.hasRow(r)
}

// hasRow reports whether the rail has made a return with the id and the amount of one that the hub has.
func (w *world) hasRow(r paymentReturn) bool {
	row := w.rail.byReceipt(r.ProviderReference)
	if row == nil {
		return false
	}
	amount, _ := row.shown()
	return abs(amount) == r.Amount
}

// rebooksRow reports whether a payment books an undone or moved return again that the rail has made. Its legs do not name that row.
func (w *world) rebooksRow(booking *payment) bool {
	r, isBooked := w.returnBookedBy(booking)
	if !isBooked || !w.hasRow(r) {
		return false
	}
	isAtItsMoney := isRebooking(booking) && w.isReturnOf(r.ProviderReference, w.owners[booking.ID])
	return isAtItsMoney || strings.HasPrefix(r.ProviderReference, inventedID)
}

// takeAnyOffer reconciles the day, and takes an offer of an item about a money without looking at the books. The option offer is its
// id, or its number among all of them. The new item is the payment that it makes, if any.
func (w *world) takeAnyOffer(it *item, s step) {
	m, made := it.money, w.newItem(s.options["as"], "", it.money)
	w.upload(today(), cmp.Or(s.options["file"], ifChanged))
	w.observe()
	var takes []func()
	number, notNumber := strconv.Atoi(s.options["offer"])
	for _, open := range filter(w.workItems(), func(open *workItem) bool { return w.moneyAt(open) == m }) {
		for _, o := range open.Offers {
			if (notNumber == nil || o.ID == s.options["offer"]) && w.isRepairable(open, o) {
				takes = append(takes, func() { w.takeBlindly(open, o, it) })
			}
		}
	}
	if len(takes) == 0 {
		return
	}
	before := len(w.paymentsOf(m))
	takes[number%len(takes)]()
	w.observe()
	if all := w.paymentsOf(m); len(all) > before {
		made.id, made.kind = all[before].ID, all[before].Kind
	}
}

// isRepairable is false for a decision about a credit-only system or a loan. No query or statement ever shows that it was wrong.
// The same holds for the debit of a row, which leaves the day CLEAN.
func (w *world) isRepairable(open *workItem, o *workOffer) bool {
	p := w.paymentNamed(open.About.TransactionID)
	isAtLoan := p != nil && slices.ContainsFunc(p.Legs, func(l leg) bool { return l.Account == eve || isLoan(l.Account) })
	return o.ID != "book:debit" && (!isAtLoan || !strings.HasPrefix(o.ID, "decide:"))
}

// takeBlindly fills an offer's inputs with Bob's account and an item's payment. Its approver authorises what the preview shows.
func (w *world) takeBlindly(open *workItem, o *workOffer, it *item) {
	m, body := it.money, object{}
	maps.Copy(body, o.Body)
	for _, input := range o.Inputs {
		body[input] = object{"account": "bob", "transactionId": it.id}[input]
	}
	w.hub.trace("  the operator blindly takes %s of %s (%s)", o.ID, open.ID, open.Cause)
	a, refusal := w.requestOffer(open, o, body)
	if refusal+a.problem() != "" {
		return
	}
	shown := a.Action.TypedEffect
	for _, moved := range shown.Movements {
		m.mayDebit[moved.From.Account], m.mayCredit[moved.To.Account] = true, true
	}
	switch verb, rest, _ := strings.Cut(o.ID, ":"); {
	case verb == "decide":
		m.excuse = "the approver was shown that the place may contradict the decision"
		if rest == done && shown.warns("not-queried") {
			w.vouchedFor = append(w.vouchedFor, shown.Attempts...)
		}
	case verb == "undo" && w.paymentNamed(rest) != nil:
		m.allowUndo(w.paymentNamed(rest))
		m.noteUndo(w.paymentNamed(rest))
	case verb == "write-off":
		m.noteDebtWrittenOff(w.receivableAt(open), shown.Movements[0].Amount.Amount)
	case verb == "recover" && rest == "":
		m.noteCharge(w.receivableAt(open), shown.Movements[0].From.Account, shown.Movements[0].Amount.Amount)
	case verb == "reverse":
		m.reversed = true
	case o.ID == "correct:position": // Its item has said that the rail lacks the payment.
		w.read[open.ID] += open.About.TransactionID
	case o.ID == "book:credit":
		m.mayCredit["bob"] = true
		m.creditedAsNew = m.creditedAsNew || shown.warns("may-be-return")
		if row := w.rowAt(open); row != nil && row.undoes != nil {
			w.postponed = append(w.postponed, func() string { return w.recordCreditedReturn(row) })
		}
	case o.ID == "return" && w.isRecall(o.Body["returnId"].(string)):
		booking := uuidPattern.FindString(fmt.Sprint(a.Result.Items))
		w.postponed = append(w.postponed, func() string { return w.takeRecallBack(booking) })
	case o.ID == "return" && strings.HasPrefix(o.Body["returnId"].(string), letterID):
		booking := uuidPattern.FindString(fmt.Sprint(a.Result.Items))
		w.postponed = append(w.postponed, func() string { return w.undoSecondCredit(booking) })
	case verb == "book" && rest != "return":
		w.wrongBookings = append(w.wrongBookings, open.About.BreakID)
	case o.ID == dismiss:
		w.dismissed = append(w.dismissed, open)
	}
}

// dismissInventions dismisses the open returns of a money that never happened or are another's, and reports whether it has any.
func (w *world) dismissInventions(m *money) (dismissed bool) {
	for _, it := range w.workItems() {
		if w.moneyAt(it) == m && (w.isOpenInvention(it) || w.isMisplaced(it)) {
			dismissed = w.take(it, choice{offer: dismiss}) || dismissed
		}
	}
	w.observe()
	return dismissed
}

// isDismissed reports whether an approver has called an open return no return at all, which frees its money.
func (w *world) isDismissed(r paymentReturn) bool {
	return r.State == "open" && slices.ContainsFunc(w.dismissed, func(it *workItem) bool {
		return it.Cause == "rail.return" && strings.Contains(w.read[it.ID], r.ProviderReference)
	})
}

// recordCreditedReturn repairs the credit of a return's row to Bob. No item shows that mistake, so the payer has to complain.
func (w *world) recordCreditedReturn(row *movement) (problem string) {
	m, credit, payout := w.moneyOf(row), w.bookingOf(row), w.bookingOf(row.undoes)
	if credit == nil || payout == nil {
		return ""
	}
	owner := m.payer
	if isWallet(owner) { // A refund has come back.
		owner = m.payee
	}
	for _, h := range filter(w.holdingsOf(credit), func(h *holding) bool { return h.Account == "bob" }) {
		m.mayDebit[h.Account] = true
		body := object{"account": w.accountFor(m, owner), "owed": w.funds(h.Account) < h.Amount.Amount}
		problem += w.hub.act("/transfers/"+h.TransactionID+"/correct", body)
	}
	w.settleLargerPayout(row.undoes)
	return problem + w.hub.act("/transfers/"+payout.transfer()+"/return", row.returnRequest())
}

// settleLargerPayout settles what the rail has paid beyond its report. Until then the hub rejects a return of more than that report.
func (w *world) settleLargerPayout(paid *movement) {
	if paid.reported == 0 || abs(paid.amount) <= abs(paid.reported) {
		return
	}
	w.observe()
	w.reconcile()
	w.workOn(filter(w.workItems(), func(it *workItem) bool { return w.rowAt(it) == paid }), atOnce)
	w.finishPayments()
}

// undoSecondCredit repairs a confirmed return whose money the switch had brought already. The switch has no statement that shows that.
func (w *world) undoSecondCredit(booking string) (problem string) {
	p := w.paymentNamed(booking)
	if p == nil || !w.isInvented(p) {
		return ""
	}
	w.owners[p.ID].allowUndo(p)
	return w.undoAfterObstacles(p)
}

// takeRecallBack repairs the booking of a bank's recall as a return. The bank has reported that, so it cannot be undone.
func (w *world) takeRecallBack(booking string) (problem string) {
	for _, h := range w.whereaboutsOf(booking).Held {
		w.owners[booking].mayDebit[h.Account] = true
		body := object{"to": rolePosition, "leg": h.Leg, "owed": h.Role == "payee" && w.funds(h.Account) < h.Amount.Amount}
		correct := func() string { return w.hub.act("/transfers/"+h.TransactionID+"/correct", body) }
		refusal := correct()
		if present := w.rail.id; strings.Contains(refusal, "add the rail again") {
			w.restart(func() { w.rail.id = firstRail })
			refusal = correct()
			w.restart(func() { w.rail.id = present })
		}
		problem += refusal
	}
	return problem
}

// reverseWrongBookings takes back the bookings that the operator has made blindly, last first. Their breaks then open again.
func (w *world) reverseWrongBookings() {
	for _, id := range slices.Backward(w.wrongBookings) {
		if w.hub.act("/breaks/reverse", object{"ids": []string{id}}) != "" {
			continue
		}
		within(5*time.Second, func() bool { // The store must have it, because it may have built on the next one.
			var shown struct{ Reversed bool }
			return w.hub.get(operator, "/api/v1/breaks/"+id).into(&shown) && shown.Reversed
		})
	}
	w.wrongBookings = nil
}

// reverseStaleMatches takes back the matches of rows to those recorded returns that the operator has undone since.
func (w *world) reverseStaleMatches() {
	for _, id := range slices.Sorted(maps.Keys(w.matches)) {
		if w.isUnbooked(w.paymentNamed(w.matches[id])) {
			delete(w.matches, id)
			w.wrongBookings, w.isReconciled = append(w.wrongBookings, id), false
		}
	}
	w.reverseWrongBookings()
}

// reconsider works on the blindly dismissed items whose money is not true, has an invented return, or whose row is a bank's copy.
// It takes the offers that they had.
func (w *world) reconsider(latest urgency) bool {
	if w.postByHand() || w.moveReturns() {
		w.isReconciled = false
		return true
	}
	wrong := filter(w.dismissed, func(it *workItem) bool {
		m := w.moneyAt(it)
		hidesRefund := func(p *payment) bool { return hasScheme(w) && w.isUnrecorded(p, w.scheme.refunds[p.ID]) }
		if slices.ContainsFunc(w.paymentsOf(m), hidesRefund) {
			return true
		}
		return !w.isTrue(m) || w.isAboutCopy(it) || w.isLeftUnmatched(it) || slices.ContainsFunc(w.paymentsOf(m), w.isInvented)
	})
	for _, it := range filter(wrong, func(it *workItem) bool { return w.rowAt(it) == nil }) {
		for _, p := range filter(w.paymentsOf(w.moneyAt(it)), w.isInvented) {
			it.offerUndo(p)
		}
	}
	for _, it := range filter(wrong, func(it *workItem) bool { return it.Cause == "different-state" }) {
		for _, p := range filter(w.paymentsOf(w.moneyAt(it)), w.deniesMovement) {
			it.offerUndo(p)
		}
	}
	for _, it := range filter(wrong, func(it *workItem) bool { return it.Cause == "missing-in-statement" }) {
		w.offerTakeBacks(it)
	}
	return w.workOn(wrong, atOnce) || w.workOn(wrong, afterRows) || w.workOn(wrong, latest)
}

// deniesMovement reports whether an operator's return says that the rail has not moved money which it has.
func (w *world) deniesMovement(booking *payment) bool {
	r, _ := w.returnBookedBy(booking)
	givesPayoutBack := shortfallID.MatchString(r.ProviderReference) && booking.Legs[0].Rail != ""
	return w.deniesArrival(booking) || givesPayoutBack && !w.booksUnpaidMoney(booking)
}

// isLeftUnmatched reports whether the close of a day lists the row of a dismissed break as open. Its money may be true all the same.
func (w *world) isLeftUnmatched(it *workItem) bool {
	row := w.rowAt(it)
	if it.Cause != "missing-in-hub" || row == nil {
		return false
	}
	var shown struct{ OpenItems []struct{ Reference string } }
	w.hub.get(operator, "/api/v1/day-closes/greenbank/"+row.day).into(&shown)
	return slices.Contains(shown.OpenItems, struct{ Reference string }{it.difference.Break.Item.Key})
}

// findMissingPostings reconciles before anything else if a COMMITTED payment lacks a posting, because its money cannot move without that.
func (w *world) findMissingPostings() {
	isMissing := func(e entry) bool {
		p := w.paymentNamed(uuidPattern.FindString(e.Reference))
		return p != nil && p.State == committed && !w.isExecuted(e.Reference)
	}
	var stalled []entry
	w.cores[green].with(func() { stalled = slices.Clone(w.cores[green].stalled) })
	if slices.ContainsFunc(stalled, isMissing) {
		w.reconcile()
		w.workItems()
		w.postByHand()
	}
}

// postByHand has staff make the postings that an operator has called done, although their account system had no trace of them.
func (w *world) postByHand() (posted bool) {
	c := w.cores[green]
	c.with(func() {
		for _, e := range c.stalled {
			p := w.paymentNamed(uuidPattern.FindString(e.Reference))
			isMissed := func(it *workItem) bool { return p != nil && it.About.TransactionID == p.transfer() }
			isRejected := p != nil && p.State == committed && e.Direction == "CREDIT" && p.postings()[e.Account] == 0
			// No statement has a hold, so its customer has to complain.
			isStillHeld := strings.HasSuffix(e.Reference, ":release") && slices.Contains(w.vouchedFor, e.Reference)
			isMissing := isStillHeld || !isRejected && slices.ContainsFunc(w.missingPostings, isMissed)
			if _, isPosted := c.find(e.Reference); !isPosted && isMissing {
				posted = c.execute(e) == "" || posted
			}
		}
	})
	return posted
}

// offerUndo stands for the command that undoes a payment. A dismissed item gets no new offers from the hub.
func (it *workItem) offerUndo(p *payment) {
	o := &workOffer{ID: "undo:" + p.transfer(), Path: "/api/v1/transfers/" + p.transfer() + "/correct", Body: object{"to": "source"}}
	it.Offers = append([]*workOffer{o}, filter(it.Offers, func(other *workOffer) bool { return other.ID != o.ID })...)
}

// offerTakeBacks stands for the command that gives a deposit's money to the rail's position, from wherever it has gone since.
func (w *world) offerTakeBacks(it *workItem) {
	p := w.paymentNamed(it.About.TransactionID)
	if p == nil || p.Kind == "return" || len(p.Legs) == 0 || p.Legs[0].Rail == "" {
		return
	}
	for _, h := range w.whereaboutsOf(p.transfer()).Held {
		if id := "take-back:" + h.TransactionID + "/" + h.Leg; it.offer(id) == nil {
			body := object{"to": rolePosition, "leg": h.Leg, "owed": h.Role == "payee"}
			it.Offers = append(it.Offers, &workOffer{ID: id, Path: "/api/v1/transfers/" + h.TransactionID + "/correct", Body: body})
		}
	}
}

// nameHolder repeats the settlement of a dismissed break with the id of one of the payments that a rejection lists as its holders.
func (w *world) nameHolder(it *workItem, c choice, refusal string) bool {
	_, holders, _ := strings.Cut(refusal, "so name one:")
	o := it.offer(c.offer)
	if !slices.Contains(w.dismissed, it) || !strings.HasPrefix(o.ID, settleDifference) || strings.Contains(o.ID, "/") {
		return false
	}
	return slices.ContainsFunc(uuidPattern.FindAllString(holders, -1), func(id string) bool {
		c.offer = o.ID + "/" + id
		named := &workOffer{ID: c.offer, Path: "/api/v1/transfers/" + id + "/correct", Body: o.Body}
		it.Offers = append(filter(it.Offers, func(other *workOffer) bool { return other.ID != named.ID }), named)
		return w.take(it, c)
	})
}

// undoObstacle undoes the payment that the hub names last when it rejects the undo of a dismissed item.
func (w *world) undoObstacle(it *workItem, o *workOffer, refusal string) bool {
	ids := uuidPattern.FindAllString(refusal, -1)
	if len(ids) == 0 || !strings.HasPrefix(o.ID, "undo:") || !slices.Contains(w.dismissed, it) {
		return false
	}
	p := w.paymentNamed(ids[len(ids)-1])
	if p == nil || o.ID == "undo:"+p.transfer() {
		return false
	}
	it.offerUndo(p)
	return w.take(it, w.owners[p.ID].undoChoice(p))
}

// hasInventedID reports whether a payment has booked a return under an id that an operator has made up.
func (p *payment) hasInventedID() bool {
	return slices.ContainsFunc(p.Legs, func(l leg) bool { return strings.HasPrefix(l.ProviderReference, inventedID) })
}

// creditedToStranger is what operators have credited to Bob of a returned payout. It has paid no debt, wherever it has gone since.
func (w *world) creditedToStranger(m *money) (sum cents) {
	for _, p := range w.paymentsOf(m) {
		if isWallet(m.payee) && w.receiptOwner(p) == m {
			sum += p.postings()["bob"]
		}
	}
	return sum
}

// hasInventedMoney reports whether a payment books an invented return, or has moved the credit of one to an account.
func (w *world) hasInventedMoney(p *payment) bool {
	original := w.paymentNamed(p.Links.Original)
	if original != nil && p.Kind == "correction" && p.has("debit", rolePosition) && original.has("credit", rolePosition) {
		original = w.paymentNamed(original.Links.Original) // It has undone a correction that took the money back.
	}
	hasMoved := (p.Kind == "correction" || p.Kind == "assignment") && !p.has("credit", rolePosition)
	return w.isInvented(p) || hasMoved && original != nil && w.hasInventedMoney(original)
}
