package histories

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// settle lets the places finish their work, and then works the queues as a careful operator would.
func (w *world) settle() {
	w.hub.trace("everything settles")
	w.observe()
	w.rail.with(func() { w.rail.next = nil })
	w.reopenAccounts()
	w.cores[green].with(func() { delete(w.cores[green].withdrawn, "ann") }) // She has wages to pay. The others stay empty.
	if w.rail.wasPaused {
		w.setPause(false)
	}
	for _, o := range slices.Clone(w.rail.operations) {
		switch {
		case o.isOpen() && o.bounced:
			w.resolve(o, rejected, "callback")
		case o.isOpen():
			w.resolve(o, done, "callback")
		case o.unreported:
			w.report(o, nil, "callback")
		}
	}
	w.addFormerRail()
	w.awaitLateOutcomes()
	w.finishPayments()
	w.awaitFurtherAttempts()
	w.undoPositionCorrections()
	w.workStatements()
	if w.notifyLate() {
		w.workStatements() // the reversal of a deposit can be booked only after the deposit
	}
	w.finishPayments() // a booking may have started one that the lists did not show yet
	w.emptySuspense()
	w.confirmOpenReturns()
	w.workReceivables()
	w.payWages()
}

// addFormerRail works on the exceptions about a renamed rail's late successes. The operator adds the old id again, has the provider
// repeat its reports, and removes that id once they are booked, because a statement belongs to one rail.
func (w *world) addFormerRail() {
	isUnbooked := func(o *operation) bool { return o.paid != nil && w.bookingOf(o.paid) == nil }
	late, present := filter(w.rail.operations, isUnbooked), w.rail.id
	if present == firstRail || len(late) == 0 {
		return
	}
	within(40*time.Second, func() bool { return strings.Contains(w.exceptions(), w.transferOf(last(late))) })
	exceptions := w.exceptions()
	late = filter(late, func(o *operation) bool { return strings.Contains(exceptions, w.transferOf(o)) })
	w.restart(func() { w.hasFormerRail = true })
	w.rail.with(func() { w.rail.id = firstRail })
	for _, o := range late {
		w.report(o, nil, "callback")
	}
	w.rail.with(func() { w.rail.id = present })
	within(time.Minute, func() bool {
		w.finishPayments()
		return !slices.ContainsFunc(late, isUnbooked)
	})
	w.restart(func() { w.hasFormerRail = false })
}

// awaitLateOutcomes waits for the queries that overturn ended payments. A rail that was silent gets them only once its circuit breaker
// has closed.
func (w *world) awaitLateOutcomes() {
	isOutdated := func(o *operation) bool {
		isOwn := func(p *payment) bool { return p.transfer() == w.transferOf(o) }
		p := first(w.payments, isOwn)
		if p == nil || !p.final() || w.hasFailedOver(o) || slices.ContainsFunc(w.expired, isOwn) {
			return false
		}
		if o.paid == nil {
			return p.State == committed
		}
		return w.bookingOf(o.paid) == nil
	}
	within(time.Minute, func() bool {
		w.observe()
		return !slices.ContainsFunc(w.rail.operations, isOutdated)
	})
}

// awaitFurtherAttempts waits for the debits that a reopened account can take. After a lost response, the hub first waits until no
// request of the rejected attempt can still arrive. A debit that stays rejected becomes a receivable after a day.
func (w *world) awaitFurtherAttempts() {
	for range 4 {
		if slices.ContainsFunc(w.payments, isTriedAgain) {
			time.Sleep(30 * time.Second)
			w.finishPayments()
		}
	}
	if slices.ContainsFunc(w.payments, isTriedAgain) {
		w.passDays(2)
		w.finishPayments()
	}
}

func isTriedAgain(p *payment) bool {
	wasRejected := strings.Contains(p.Failure.Message, "was rejected and is tried again")
	wasStalled := strings.Contains(p.Failure.Message, "the account system gave no valid response")
	return p.State == inDoubt && (wasRejected || wasStalled)
}

// notifyLate delivers the notifications that are still missing, after their rows have been credited by the receipts that they show.
func (w *world) notifyLate() (delivered bool) {
	for _, it := range w.items {
		if d := it.deposit; d != nil && !d.notified && strings.Contains(d.reference+d.text, d.receipt) {
			w.notify(it, step{})
			w.finishPayments()
			delivered = true
		}
	}
	return delivered
}

// finishPayments waits for the payments and batches that are under way. It cancels what was never confirmed, and retries what is stuck.
func (w *world) finishPayments() {
	w.observe()
	for _, b := range w.batches {
		w.release(b)
	}
	for _, it := range w.items {
		if it.order != nil && w.paymentOf(it).NextAction.Type == "confirm" {
			w.hub.post(green, "/v1/payments/"+it.id+"/cancel", object{})
		}
	}
	retried := map[string]bool{}
	within(scheduleAhead+time.Minute, func() bool {
		isBusy := slices.ContainsFunc(w.items, func(it *item) bool { return it.status == "NOT_STARTED" && !it.batch.cancelled })
		if w.seal() || w.decideSubmissions() {
			w.observe()
			return false
		}
		for _, p := range w.payments {
			switch {
			case w.decideAtLoans(p, ""):
				isBusy = true
			case slices.ContainsFunc(p.Returns, func(r paymentReturn) bool { return r.State == "reported" }) && p.final():
				isBusy = true
			case p.final(), retried[p.ID]:
			case isHeld(p):
				retried[p.ID], isBusy = true, true
				w.decideHeld(p)
			case p.State == inDoubt && strings.Contains(p.Failure.Message, "It is not sent again: decide rejected"):
				retried[p.ID], isBusy = true, true
				w.hub.act("/transfers/"+p.ID+"/decide", object{"decision": rejected})
				time.Sleep(auditTime) // The refund keeps its amount until no copy of it can still arrive.
			case p.State == inDoubt && w.isExcused(p) && !isTriedAgain(p):
				// A retry could be the operator's consent to a loss, so the payment stays in doubt.
			case p.State == inDoubt:
				retried[p.ID], isBusy = true, true
				w.hub.act("/transfers/"+p.ID+"/decide", object{"decision": "retry"})
			default:
				isBusy = true
			}
		}
		if isBusy {
			w.observe()
		}
		return !isBusy
	})
}

func (w *world) isExcused(p *payment) bool {
	return w.owners[p.ID] != nil && w.owners[p.ID].excuse != ""
}

// workStatements reverses the write-offs, since every row is a customer's money, and books each row that has a break.
func (w *world) workStatements() {
	w.reverseWriteOffs()
	reconcile := func() []*difference {
		for _, day := range w.days {
			w.upload(day, ifChanged)
		}
		return w.openBreaks()
	}
	breaks := reconcile()
	// The hub credits no row while a payment that may be its own has none, so the matches come first.
	matches := filter(w.rail.movements, func(m *movement) bool { return w.bookingOf(m) != nil })
	others := filter(w.rail.movements, func(m *movement) bool { return w.bookingOf(m) == nil })
	if w.bookRows(breaks, matches) {
		breaks = reconcile()
	}
	w.bookRows(breaks, others)
	// A reversal may need the money of a refund whose return has a later row.
	awaitsReturn := func(m *movement) bool {
		owner := w.moneyOf(m)
		return owner != nil && w.bookingOf(m) == nil && strings.Contains(strings.Join(owner.refusals, ""), "report that return first")
	}
	if again := filter(others, awaitsReturn); len(again) > 0 {
		w.bookRows(reconcile(), again)
	}
}

// reverseWriteOffs reports whether any break was written off.
func (w *world) reverseWriteOffs() bool {
	ids := w.writeOffs
	for _, id := range ids {
		w.hub.act("/breaks/reverse", object{"ids": []string{id}})
	}
	w.writeOffs = nil
	return len(ids) > 0
}

// auditTime is how long a failed refund may keep its amount after a restore, until no lost request of it can still arrive.
const auditTime = 3 * time.Minute

// bookRows goes through movements in order, so that a deposit is credited before its reversal. It reports whether any had a break.
func (w *world) bookRows(breaks []*difference, movements []*movement) (found bool) {
	for _, m := range movements {
		d := first(breaks, func(d *difference) bool { return d.Break.Item.Row != "" && d.Break.Item.Reference == m.reference })
		if owner := w.moneyOf(m); d != nil && owner != nil {
			problem := w.bookCarefully(d, m, owner)
			if wait := time.Until(w.restoredAt.Add(auditTime)); problem != "" && wait > 0 {
				time.Sleep(wait)
				problem = w.bookCarefully(d, m, owner)
			}
			if problem != "" {
				owner.refusals = append(owner.refusals, problem)
			}
			w.finishPayments()
			found = true
		}
	}
	return found
}

func isHeld(p *payment) bool {
	return p.State == inDoubt && strings.Contains(p.Failure.Message, "Decide rejected if it is the same money")
}

// decideHeld settles a credit that the hub holds because another payment may have credited the same money.
func (w *world) decideHeld(p *payment) {
	decision := done
	for _, m := range w.rail.movements {
		hasCredited := func(other *payment) bool { return other.State != aborted && !isHeld(other) && w.standsFor(other, m) }
		if w.standsFor(p, m) && slices.ContainsFunc(w.payments, hasCredited) {
			decision = rejected
		}
	}
	w.hub.act("/transfers/"+p.ID+"/decide", object{"decision": decision})
}

// bookCarefully matches a row to the payment that has booked its money. If there is none, it credits or returns the row.
func (w *world) bookCarefully(d *difference, m *movement, owner *money) (problem string) {
	body := object{"ids": []string{d.ID}}
	switch booked := w.bookingOf(m); {
	case booked != nil:
		body["as"], body["transactionId"] = "match", booked.transfer()
	case m.undoes != nil && w.bookingOf(m.undoes) != nil:
		original := w.bookingOf(m.undoes)
		body["as"], body["transactionId"], body["reference"] = "return", original.transfer(), m.receipt
		if problem = w.hub.act("/breaks/book", body); problem == "" {
			return ""
		}
		w.reportReturnedRefunds(owner)
		return problem + w.hub.act("/transfers/"+original.ID+"/return", m.returnRequest())
	case m.undoes == nil && m.amount > 0:
		body["as"], body["account"] = "credit", w.accountFor(owner, owner.payee)
		return w.creditRow(body)
	default:
		return "no booking fits the row " + m.reference
	}
	return w.hub.act("/breaks/book", body)
}

// creditRow follows the advice about a payment that the row resembles. No statement will have the return that an operator has booked
// for a bounce, so its break is written off.
func (w *world) creditRow(body object) (problem string) {
	problem = w.hub.act("/breaks/book", body)
	if !strings.Contains(problem, "book that payment's own break first") {
		return problem
	}
	isBounce := func(l leg) bool { return strings.HasPrefix(l.ProviderReference, bounce) }
	for _, d := range w.openBreaks() {
		p := first(w.payments, func(p *payment) bool { return p.ID == d.Break.TransactionID })
		if p != nil && slices.ContainsFunc(p.Legs, isBounce) {
			w.hub.act("/breaks/book", object{"ids": []string{d.ID}, "as": "write-off"})
			w.writeOffs = append(w.writeOffs, d.ID)
		}
	}
	return w.hub.act("/breaks/book", body)
}

// bookingOf returns the payment that stands for a movement, or nil.
func (w *world) bookingOf(m *movement) *payment {
	return first(w.payments, func(p *payment) bool { return p.State != aborted && w.standsFor(p, m) })
}

func (w *world) standsFor(p *payment, m *movement) bool {
	if m.undoes == nil && m.operation != nil && w.transferOf(m.operation) == p.transfer() {
		return true
	}
	return slices.ContainsFunc(p.Legs, func(l leg) bool { return l.ProviderReference == m.receipt || l.ProviderReference == m.reference })
}

func (w *world) transferOf(o *operation) string { return uuidPattern.FindString(o.reference) }

// hasFailedOver reports whether the first rail has rejected an operation, and the second has got its payment.
func (w *world) hasFailedOver(o *operation) bool {
	isNext := func(next *operation) bool { return next.rail == secondRail && w.transferOf(next) == w.transferOf(o) }
	return o.rail == "" && o.state == rejected && slices.ContainsFunc(w.rail.operations, isNext)
}

// suspenseItem is an entry of the suspense list.
type suspenseItem struct {
	TransactionID string
	Details       struct {
		Suspense []struct{ Remaining struct{ Amount cents } }
	}
}

func (w *world) suspenseItems() []suspenseItem {
	return list[suspenseItem](w.hub, operator, "/api/v1/suspense?")
}

// emptySuspense gives the money in suspense to those whom it was meant for.
func (w *world) emptySuspense() {
	w.judgeSuspense()
	items := w.suspenseItems()
	for _, s := range items {
		if m := w.owners[s.TransactionID]; m != nil {
			account := m.payee
			if isWallet(account) { // a payout has come back
				account = m.payer
			}
			if problem := w.hub.act("/transfers/"+s.TransactionID+"/assign", object{"account": w.accountFor(m, account)}); problem != "" {
				m.refusals = append(m.refusals, problem)
			}
		}
	}
	if len(items) > 0 {
		w.finishPayments()
	}
}

// payWages pays each wage that its payee does not have: by a retry of a failed or returned row, or else by a new file.
func (w *world) payWages() {
	for i, m := range slices.Clone(w.monies) {
		isUnpaid := func() bool { return w.balances(m)[m.payee] == 0 }
		rows := filter(w.items, func(it *item) bool { return it.batch != nil && it.money == m })
		if m.creditedAsNew { // the hub was told that the wage has not come back
			continue
		}
		if len(rows) == 0 || !isUnpaid() || slices.ContainsFunc(w.paymentsOf(m), func(p *payment) bool { return !p.final() }) {
			continue
		}
		var refusals []string
		for n, row := range slices.Backward(rows) {
			if row.id != "" && row.batch.era == w.era && isUnpaid() {
				name := fmt.Sprintf("last-retry-%d-%d", i, n)
				refusal := w.retry(row, name)
				if strings.Contains(refusal, "needs an operator's retry with an approver") {
					w.draftRetry(row, step{options: map[string]string{"as": name}})
				}
				refusals = append(refusals, refusal)
				w.finishPayments()
			}
		}
		if len(refusals) > 0 && isUnpaid() {
			w.fail(owed, "no retry pays an unpaid wage", m, "%q", refusals)
		}
		if isUnpaid() {
			w.sendBatch(fmt.Sprint("last-file-", i), rowsOf(rows[:1]), step{})
			w.finishPayments()
		}
		if isUnpaid() {
			w.fail(owed, "no new file pays an unpaid wage", m, "")
		}
	}
}
