//go:build integration || slow

package histories

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// settle lets the places finish their work, and has the operator empty the list of work.
func (w *world) settle() {
	w.hub.trace("everything settles")
	w.isSettling = true
	w.observe()
	clear(w.taken) // An item may have come back since a step has closed it.
	w.rail.with(func() { w.rail.next = nil })
	w.reopenAccounts()
	w.cores[green].with(func() { delete(w.cores[green].withdrawn, "ann") }) // She has wages to pay. The others stay empty.
	w.finishAgreements()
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
	w.takeTurn(atOnce, "railsPaused", "batches") // Payments wait for these.
	w.awaitSlowDeposits()
	w.awaitLateOutcomes()
	w.finishPayments()
	for _, request := range w.postponed {
		for w.takeTurn(atOnce, "doubts") { // What it has waited for may need a decision.
			w.finishPayments()
		}
		request()
		w.finishPayments()
	}
	if len(w.rail.lateRows()) > 0 {
		w.passDays(1)
		w.finishPayments()
	}
	w.reverseWrongBookings()
	w.findMissingPostings()
	if len(w.workItems()) > 0 { // The operator is about to empty suspense and the receivables.
		w.judgeRemainders()
	}
	w.emptyList()
	if w.notifyLate() {
		w.emptyList()
	}
	before := len(w.payments)
	if w.payWages(); len(w.payments) > before {
		w.emptyList()
	}
	if w.awaitAgreements() {
		w.emptyList()
	}
	if w.awaitTakeBacks() {
		w.emptyList()
	}
}

// awaitLateOutcomes waits for the queries that overturn ended payments. A rail that was silent gets them only once its circuit breaker
// has closed.
func (w *world) awaitLateOutcomes() {
	isOutdated := func(o *operation) bool {
		isOwn := func(p *payment) bool { return p.transfer() == w.transferOf(o) }
		p := first(w.payments, isOwn)
		if p == nil || !p.final() || w.hasFailedOver(o) || o.isMute || slices.ContainsFunc(w.expired, isOwn) {
			return false
		}
		if o.paid == nil {
			return p.State == committed
		}
		return p.State == aborted && w.bookingOf(o.paid) == nil
	}
	within(time.Minute, func() bool {
		w.observe()
		return !slices.ContainsFunc(w.rail.operations, isOutdated)
	})
}

// notifyLate delivers the notifications that are still missing, after their rows have been credited by the receipts that they show.
func (w *world) notifyLate() (delivered bool) {
	for _, it := range w.items {
		if d := it.deposit; d != nil && !d.notified && strings.Contains(d.reference+d.text, d.receipt) {
			w.notify(it, step{})
			w.finishPayments()
			for _, back := range w.rail.returnsOf(d) {
				if back.rail != w.rail.id { // The hub gets no statement under the rail's former id.
					w.report(nil, back.report(), "push")
					w.finishPayments()
				}
			}
			delivered = true
		}
	}
	return delivered
}

// finishPayments waits for the payments and batches that need no operator. The callers cancel what they have never confirmed.
func (w *world) finishPayments() {
	w.observe()
	for _, it := range w.items {
		if it.order != nil && w.paymentOf(it).NextAction.Type == "confirm" {
			w.hub.post(green, "/v1/payments/"+it.id+"/cancel", object{})
		}
	}
	isUnderWay := func(p *payment) bool {
		if p.final() {
			return slices.ContainsFunc(p.Returns, func(r paymentReturn) bool { return r.State == "reported" })
		}
		return p.State != inDoubt
	}
	isToStart := func(it *item) bool { return it.status == "NOT_STARTED" && !it.batch.cancelled }
	within(scheduleAhead+time.Minute, func() bool {
		isBusy := w.seal() || slices.ContainsFunc(w.items, isToStart) || slices.ContainsFunc(w.payments, isUnderWay)
		if isBusy {
			w.takeTurn(atOnce, "batches", "submissions")
			w.observe()
		}
		return !isBusy
	})
	w.awaitRejectedFlows()
}

// payWages pays each wage that its payee does not have: by a retry of a failed or returned row, or else by a new file.
func (w *world) payWages() {
	for i, m := range slices.Clone(w.monies) {
		isUnpaid := func() bool { return w.balances(m)[m.payee] == 0 }
		rows := filter(w.items, func(it *item) bool { return it.batch != nil && it.money == m })
		if m.isUnlinked() {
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
