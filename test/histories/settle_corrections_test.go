package histories

import (
	"maps"
	"slices"
	"time"
)

// accountFor returns the account that takes a customer's money, and authorises it. That is the heir's, if greenbank has no
// other that will ever be open.
func (w *world) accountFor(m *money, customer string) string {
	if !w.closedForGood[customer] && tenantOf(customer) == green {
		return customer
	}
	m.mayCredit[heir] = true
	return heir
}

// undoPositionCorrections gives back the money that operators took to have never come.
func (w *world) undoPositionCorrections() {
	for _, p := range filter(w.payments, func(p *payment) bool { return p.State == committed && p.has("credit", rolePosition) }) {
		source := p.Legs[0].Account
		if account := w.accountFor(w.owners[p.ID], source); account != source {
			w.hub.act("/transfers/"+p.transfer()+"/correct", object{"account": account})
		} else {
			w.undoPayment(p)
		}
		w.finishPayments()
	}
}

// workReceivables recovers each receivable from the accounts that have its money and can pay, and writes the rest off.
func (w *world) workReceivables() {
	w.reopenPaidDebts()
	w.judgeCollections()
	for _, r := range w.receivables {
		m, left := w.owners[r.TransactionID], r.Owed.Amount
		if m == nil {
			continue
		}
		held := w.balances(m)
		if r.Account == m.payer || r.Account == m.payee {
			held[r.Account] = left
		}
		for _, account := range slices.Sorted(maps.Keys(held)) {
			amount := min(left, held[account], w.funds(account))
			if amount > 0 && w.recoverDebt(r, account, amount) == "" {
				left -= amount
			}
		}
		if left == 0 {
			continue
		}
		if problem := w.writeOffDebt(r, left); problem != "" {
			m.refusals = append(m.refusals, problem)
		}
	}
	if len(w.receivables) > 0 {
		w.finishPayments()
	}
}

// reopenPaidDebts follows the advice of a payout that came back after others had paid its payer's debt.
func (w *world) reopenPaidDebts() {
	for _, p := range w.payments {
		m := w.owners[p.ID]
		if p.Kind != "recovery" || p.State != committed || m == nil || p.Legs[0].Account == m.payer {
			continue
		}
		if w.balances(m)[m.payer] > 0 && w.undoPayment(p) {
			w.finishPayments()
		}
	}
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

// judgeCollections requires the hub to take a debtor's funds by itself. It looks at older receivables too rarely to wait for that.
func (w *world) judgeCollections() {
	isDue := func(r *receivable) bool {
		return time.Since(time.UnixMilli(r.Since)) < 10*time.Minute && w.funds(r.Account) > 0
	}
	if !slices.ContainsFunc(w.receivables, isDue) {
		return
	}
	within(2*time.Minute, func() bool { return !slices.ContainsFunc(w.listReceivables(), isDue) })
	w.finishPayments()
	for _, r := range filter(w.receivables, isDue) {
		w.fail(owed, "a debtor's funds are not collected", w.owners[r.TransactionID], "%s owes %s", r.Account, r.Owed.Amount)
	}
}

// exception is a message in the exception queue.
type exception struct{ Key, Source, Name string }

// openExceptions leaves out the breaks, because a reconciliation names one payment only.
func (w *world) openExceptions() []exception {
	return filter(list[exception](w.hub, operator, "/api/v1/inbox?open=true&"), func(e exception) bool { return e.Source != "reconciliation" })
}

// closeWork ends what the judge has excused, or has found to be harmless. The operator keeps each payment in doubt as its places have it.
func (w *world) closeWork() {
	for _, p := range filter(w.payments, func(p *payment) bool { return p.State == inDoubt }) {
		if m := w.owners[p.ID]; m != nil {
			w.closeDoubt(p, m)
		}
	}
	if w.reverseWriteOffs() {
		w.observe()
	}
}

// dismissExceptions comes last, because an unmatched report opens only after 30 s.
func (w *world) dismissExceptions() {
	open := w.openExceptions()
	for _, e := range open {
		w.hub.act("/inbox/"+e.Key+"/dismiss", object{})
	}
	if len(open) > 0 {
		w.observe()
	}
}

func (w *world) closeDoubt(p *payment, m *money) {
	time.Sleep(time.Until(w.restoredAt.Add(auditTime)))           // A decision does not count while the payment is audited.
	if p.Legs[0].Account == suspense && p.Legs[0].State != done { // A late refund needs its money back there.
		for _, later := range slices.Backward(w.paymentsOf(m)) {
			if later.State == committed && (later.Kind == "assignment" || later.Kind == "correction") {
				w.undoPayment(later)
			}
		}
		w.observe()
		m.covered += max(p.Legs[0].Amount-w.balances(m)[suspense]-m.covered, 0)
	}
	isFinal := func() bool {
		w.observe()
		return first(w.payments, func(now *payment) bool { return now.ID == p.ID }).final()
	}
	for _, decision := range []string{done, "retry"} {
		if w.hub.act("/transfers/"+p.ID+"/decide", object{"decision": decision}) == "" && within(5*time.Second, isFinal) {
			break
		}
	}
	w.awaitFurtherAttempts()
	w.finishPayments()
	w.emptySuspense()
	w.workReceivables()
}

// judgeEnding requires that nothing waits for a person any longer.
func (w *world) judgeEnding() {
	for _, r := range w.listReceivables() {
		w.fail(ending, "a receivable stays open", w.owners[r.TransactionID], "%+v", *r)
	}
	for _, s := range w.suspenseItems() {
		w.fail(ending, "an item stays in suspense", w.owners[s.TransactionID], "%+v", s)
	}
	for _, p := range filter(w.payments, func(p *payment) bool { return !p.final() }) {
		w.fail(ending, "a "+p.Kind+" stays "+p.State, w.owners[p.ID], "%s", p.Failure.Message)
	}
	for _, e := range w.openExceptions() {
		w.fail(ending, "an exception stays open", nil, "%+v", e)
	}
}
