//go:build integration || slow

package histories

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// The checks of the judge.
const (
	once      = "once"
	owed      = "owed"
	books     = "books"
	views     = "views"
	authority = "authority"
	ending    = "ending"
	// running is no check: the history could not be played to its end.
	running = "run"
)

// finding is a wrong result. Findings of one kind have the same check and summary.
type finding struct {
	kind, detail string
	// about has only the steps that have touched the money, which is the first guess of the shrinker.
	about history
}

func (f finding) String() string { return f.kind + ": " + f.detail }

func (w *world) fail(check, summary string, m *money, format string, args ...any) {
	detail := fmt.Sprintf(format, args...)
	var about history
	if m != nil {
		about = append(history{w.settings}, m.steps...)
		detail = strings.TrimSpace(fmt.Sprintf("%s has changed the balances by %v. %s", m.name, w.balances(m), detail))
	}
	w.findings = append(w.findings, finding{check + ": " + summary, detail, about})
}

func (w *world) entries() (all []entry) {
	for _, tenant := range []string{green, blue} {
		w.cores[tenant].with(func() { all = append(all, w.cores[tenant].entries...) })
	}
	for i, e := range all {
		all[i].Amount = inDollars(e.Amount, e.Currency)
	}
	return append(all, w.further.entries()...)
}

// balances returns what a money has added to each account and wallet, by the places' books.
func (w *world) balances(m *money) map[string]cents {
	sums := map[string]cents{}
	for _, e := range w.entries() {
		if w.ownerOf(e.Reference) == m {
			sums[e.Account] += e.change()
		}
	}
	for _, moved := range w.allMovements() {
		if w.moneyOf(moved) == m {
			sums[moved.wallet] -= moved.amount
		}
	}
	maps.DeleteFunc(sums, func(_ string, sum cents) bool { return sum == 0 })
	return sums
}

func (w *world) judge() {
	w.observe()
	for _, m := range w.monies {
		w.judgeMoney(m)
		w.judgeEffort(m)
	}
	for _, it := range w.items {
		if it.followsReversal && w.operationOf(it) != nil { // This rail rejects it, and another might pay it.
			w.fail(once, "money is refunded that the rail has reversed", it.money, "%s", it.name)
		}
	}
	for _, p := range w.payments {
		w.judgeOperations(p)
		w.judgeEffect(p)
		w.judgeRail(p)
	}
	w.judgeScheme()
	w.judgeEnding()
	w.judgeAuthority()
	w.judgeStarts()
	w.judgeGrants()
	w.judgeProducts()
	w.judgeSuspense()
	w.judgeJournal()
	w.judgeBank()
	w.judgeViews()
	w.judgeRemainders()
	w.judgeReports()
	w.judgeAudit()
	if log := w.hub.log.String(); strings.Contains(log, "panic") {
		w.fail(running, "the hub has panicked", nil, "%.2000s", log[strings.Index(log, "panic"):])
	}
}

// isNamed reports whether items have named two of the payments that have moved some of a money, or the only one. A batch stands for
// its row. After the retention the hub has no batch that relates payments, so it must name the one that its rail has contradicted.
func (w *world) isNamed(m *money) bool {
	exceptions := strings.Join(slices.Collect(maps.Values(w.read)), "\n")
	payments := filter(w.paymentsOf(m), func(p *payment) bool {
		return p.State != aborted || slices.ContainsFunc(w.rail.movements, func(moved *movement) bool { return w.standsFor(p, moved) })
	})
	named := filter(payments, func(p *payment) bool {
		isInBatch := p.Links.Batch != "" && strings.Contains(exceptions, p.Links.Batch)
		return isInBatch || strings.Contains(exceptions, p.ID) || strings.Contains(exceptions, p.transfer())
	})
	isContradicted := func(old *payment) bool {
		return slices.ContainsFunc(named, func(p *payment) bool { return p.ID == old.ID && p.State == aborted })
	}
	causes := filter(payments, func(p *payment) bool { return !w.isRemedy(p) })
	if m.orders == 0 && w.received(m) > 0 { // A cancelled order was paid, and a refund can only lessen that.
		causes = filter(causes, func(p *payment) bool { return p.Kind != "refund" })
	}
	isWholeExcess := func(p *payment) bool { // Two rails have paid it, so no other payment is a cause.
		paid := filter(w.rail.operations, func(o *operation) bool { return w.transferOf(o) == p.transfer() && o.paid != nil })
		return len(paid) > 1 && w.received(m)-p.Amount <= m.amount*cents(m.orders)+m.excess
	}
	if slices.ContainsFunc(named, isWholeExcess) {
		return true
	}
	return slices.ContainsFunc(w.expired, isContradicted) || len(named) > 0 && len(named) >= min(2, len(causes))
}

// isRemedy reports whether a payment takes back money that never moved, assigns that, or settles a debt. The item that led to it cannot
// have named it.
func (w *world) isRemedy(p *payment) bool {
	if original := w.paymentNamed(p.Links.Original); p.Kind == "assignment" && original != nil {
		return w.isRemedy(original)
	}
	undoesDecision := func(l leg) bool { return strings.HasSuffix(l.ProviderReference, ":rejection") }
	isOperatorsReturn := p.Kind == "return" && strings.HasPrefix(p.CreatedBy, "operator:")
	deniesCollection := w.takesBack(p) && slices.ContainsFunc(w.rail.operations, func(o *operation) bool {
		return o.paid == nil && w.transferOf(o) == p.Links.Original
	})
	return p.Kind == "recovery" || w.returnsFee(p) || deniesCollection || isOperatorsReturn && slices.ContainsFunc(p.Legs, undoesDecision)
}

// returnsFee reports whether a payment gives back the fee of a payout that its rail has rejected.
func (w *world) returnsFee(p *payment) bool {
	original := w.paymentNamed(p.Links.Original)
	if original == nil || p.Kind != "correction" || p.postings()[feeAccount]+p.postings()[taxAccount] >= 0 {
		return false
	}
	return slices.ContainsFunc(w.rail.operations, func(o *operation) bool { return o.wasRejected && w.transferOf(o) == original.transfer() })
}

// failUnless reports a wrong result, unless it has an excuse and an item has named the payments.
func (w *world) failUnless(excuse, check, summary string, m *money) {
	switch {
	case excuse == "":
		w.fail(check, summary, m, "")
	case !w.isNamed(m):
		w.fail(check, summary+", and no item has named the payments", m, "It has an excuse: %s", excuse)
	}
}

// judgeMoney makes the checks once and owed.
func (w *world) judgeMoney(m *money) {
	wrong := func(excuse, check, summary string) { w.failUnless(excuse, check, summary, m) }
	balances := w.balances(m)
	paid := balances[m.payee] + m.writtenOff - m.loss() // A row that is written off has had no exchange.
	switch surplus := w.surplus(m); {
	case surplus > 0:
		wrong("", once, "the accounts have more than the rail has moved")
	case surplus < 0:
		wrong("", owed, "the accounts have less than the rail has moved")
	case w.received(m) > m.amount*cents(m.orders)+m.excess:
		wrong(m.doubleExcuse, once, "a debt is paid more often than it was ordered")
	case balances[m.payer] > m.givenUp+w.refundedInExcess(m)+w.refundedOfNothing(m):
		wrong(m.excuse, once, "the payer has got back more than it paid")
	case balances[suspense] != 0:
		wrong("", owed, "money cannot leave suspense")
	case w.hasLoser(m):
		wrong("", owed, "an account has lost money that it never got")
	case balances[soldDollars] != -balances[boughtEuros], w.hasExchange() && isWallet(m.payee) && balances[soldDollars] != paid:
		wrong("", books, "the exchange differs from what the rail has paid")
	}
	for _, p := range w.paymentsOf(m) {
		if !p.final() {
			wrong("", owed, fmt.Sprintf("a payment of the kind %s stays %s", p.Kind, p.State))
		}
	}
}

// surplus is what the accounts have beyond what the rail has moved and operators have written off.
func (w *world) surplus(m *money) cents {
	sum := -m.loss()
	for _, change := range w.balances(m) {
		sum += change
	}
	return sum
}

// received is what has reached others than the payer, less what operators have passed on of its fees and of what came back to it.
func (w *world) received(m *money) (sum cents) {
	isReceiver := func(holder string) bool {
		return !slices.Contains([]string{m.payer, feeAccount, taxAccount, soldDollars, boughtEuros}, holder)
	}
	for holder, change := range w.balances(m) {
		if isReceiver(holder) && m.mayCredit[holder] {
			sum += change
		}
	}
	for _, e := range w.entries() {
		isItsCorrection := func(p *payment) bool { return w.corrects(p) && strings.HasPrefix(e.Reference, p.transfer()) }
		if !isReceiver(e.Account) && slices.ContainsFunc(w.paymentsOf(m), isItsCorrection) {
			sum += e.change()
		}
	}
	return sum - w.forgiven(m) - w.correctedFromReturns(m) + w.chargedForPayouts(m) - w.creditedToStranger(m) - w.feesInSuspense(m)
}

// feesInSuspense is what payouts have put into suspense in place of the fee account. It was never meant for their payee.
func (w *world) feesInSuspense(m *money) (sum cents) {
	for _, p := range w.paymentsOf(m) {
		if p.Kind == "payout" && p.State == committed {
			sum += max(p.postings()[suspense], 0)
		}
	}
	return sum
}

// chargedForPayouts is what corrections have left at the rail's position of a payout's money. It has not been passed on to anyone.
func (w *world) chargedForPayouts(m *money) (sum cents) {
	for _, p := range w.paymentsOf(m) {
		switch {
		case !isWallet(m.payee), p.Kind != "correction", p.State != committed:
		case p.has("credit", rolePosition):
			sum += p.Amount
		case p.has("debit", rolePosition):
			sum -= p.Amount
		}
	}
	return sum
}

// correctedFromReturns is what operators have passed on of a payout that came back to suspense, because its payer could not take it.
func (w *world) correctedFromReturns(m *money) (sum cents) {
	for _, p := range w.paymentsOf(m) {
		back := w.paymentNamed(p.Links.Original)
		isOfReturnedPayout := isWallet(m.payee) && back != nil && back.Kind == "return"
		isAssignedAway := p.Kind == "assignment" && p.postings()[m.payer]+p.postings()[heir] == 0
		if isOfReturnedPayout && (p.Kind == "correction" || isAssignedAway) {
			sum += max(w.takenFromSuspense(p), 0)
		}
	}
	return sum
}

// takenFromSuspense is what a correction has taken from suspense, less what later ones have put back.
func (w *world) takenFromSuspense(p *payment) cents {
	taken := -p.postings()[suspense]
	for _, later := range w.sequelsOf(p) {
		if later.Kind == "correction" || later.postings()[w.owners[p.ID].payer] == 0 {
			taken += w.takenFromSuspense(later)
		}
	}
	return taken
}

// corrects reports whether a payment is a correction, or collects what the holder owes for one.
func (w *world) corrects(p *payment) bool {
	original := w.paymentNamed(p.Links.Original)
	return p.Kind == "correction" || p.Kind == "recovery" && original != nil && original.Kind == "correction"
}

// forgiven returns what the debtors of corrections and of moved returns have kept, because an approver has written it off or charged it
// to others.
func (w *world) forgiven(m *money) cents {
	var owed cents
	for _, p := range w.paymentsOf(m) {
		if p.Kind == "correction" && p.State == committed && p.has("debit", roleReceivable) {
			owed += p.Amount
		}
		isUndoing := func(other *payment) bool { return other.Kind == "return" && other.Links.Original == p.ID }
		isMoved := slices.ContainsFunc(w.payments, isUndoing) || w.undoesOthersReturn(p)
		if p.Kind == "return" && p.has("debit", roleReceivable) && isMoved {
			owed += p.Amount
		}
	}
	settled := m.writtenOff
	for _, amount := range m.charged {
		settled += amount
	}
	return min(owed, settled)
}

// undoesOthersReturn reports whether a payment undoes the return of a started payout or of a refund. Their payer is not that of the money.
func (w *world) undoesOthersReturn(p *payment) bool {
	booking := w.paymentNamed(p.Links.Original)
	if booking == nil || booking.Kind != "return" {
		return false
	}
	payout := w.paymentNamed(booking.Links.Original)
	return payout != nil && (payout.Links.StartedBy != "" || payout.Kind == "refund")
}

// hasLoser reports whether more was taken back from an account than it got. A refund leaves the payee's fee where it is.
func (w *world) hasLoser(m *money) bool {
	for holder, change := range w.balances(m) {
		mayLose := m.charged[holder] + w.passedOn(m, holder) + w.refundedInExcess(m) + w.startedInExcess(m, holder)
		if holder == m.payee && w.hasPayeeFee() {
			mayLose += payeeFee * cents(len(filter(w.paymentsOf(m), func(p *payment) bool { return p.has("credit", "fee") })))
		}
		for _, p := range w.paymentsOf(m) {
			hasOwnPayee := p.Links.StartedBy != "" || p.Kind == "incoming" && holder != m.payee
			if hasOwnPayee && p.Refunded.Amount > 0 && p.postings()[holder] == p.Amount-payeeFee {
				mayLose += payeeFee // It is the payee of a started payment, or of a scheme's refund.
			}
		}
		if holder != m.payer && holder != boughtEuros && change < -mayLose {
			return true
		}
	}
	return false
}

// mayBePaid reports whether a row that has not failed, or a scheduled batch, has a wage.
func (w *world) mayBePaid(m *money) bool {
	mayPay := func(row *item) bool {
		hasFailed := w.paymentOf(row).State == aborted && !w.operationOf(row).isOpen()
		return row.money == m && row.status != "SKIPPED" && !hasFailed
	}
	isScheduled := func(b *batch) bool { return len(b.rows) == 0 && !b.cancelled && slices.Contains(b.debts, m) }
	return slices.ContainsFunc(w.batches, isScheduled) || slices.ContainsFunc(w.items, mayPay)
}

// judgeRetry checks at once that a retry has skipped no wage whose attempts had all failed, because a later file could hide that.
func (w *world) judgeRetry(retry *batch, m *money) {
	w.observe()
	isSkipped := len(retry.rows) == 1 && retry.rows[0].status == "SKIPPED"
	// After an operator's decision the hub may not have the rail's own outcome yet.
	if isSkipped && m.excuse == "" && !w.mayBePaid(m) {
		w.fail(owed, "a retry skips a wage that no other row pays", m, "%s", retry.name)
	}
}

func (w *world) judgeAuthority() {
	for _, e := range w.entries() {
		switch m := w.ownerOf(e.Reference); {
		case e.change() == 0:
		case m == nil:
			w.fail(authority, "a posting follows from no order", nil, "%+v", e)
		case e.change() < 0 && !w.mayBeDebited(m, e.Account) && !w.undoesCredit(e):
			w.fail(authority, "the account "+e.Account+" is debited without authority", m, "%s", e.Reference)
		case e.change() > 0 && !m.mayCredit[e.Account]:
			w.fail(authority, "the account "+e.Account+" is credited with a stranger's money", m, "%s", e.Reference)
		}
	}
	for _, m := range w.rail.movements {
		if w.moneyOf(m) == nil {
			w.fail(authority, "a movement at the rail follows from no order", nil, "%s", m.operation.reference)
		}
	}
	for _, p := range w.payments {
		if p.CreatedBy == "" || p.CreatedBy == "anonymous" {
			w.fail(authority, "a payment of the kind "+p.Kind+" names no actor", w.owners[p.ID], "%s", p.ID)
		}
	}
	for _, it := range w.items {
		if by := w.paymentOf(it).CreatedBy; it.order != nil && by != "" && by != "key:"+it.order.caller {
			w.fail(authority, "a payment names another actor than its caller", it.money, "%s names %s", it.name, by)
		}
	}
	for _, a := range list[operatorAction](w.hub, operator, "/api/v1/actions?") {
		if a.Action.By != operator && a.Action.By != deployer {
			w.fail(authority, "an action names another actor than its operator", nil, "%+v", a)
		}
	}
}

// mayBeDebited includes whoever has got some of a money that its rail has reversed. The payer's fee is taken back only for a payout
// that its rail has rejected.
func (w *world) mayBeDebited(m *money, account string) bool {
	hasOnlyPayersFees := account == taxAccount || account == feeAccount && !w.hasPayeeFee()
	holdsReversed := (m.reversed || m.isGranted) && m.mayCredit[account] && !hasOnlyPayersFees
	isRejected := func(o *operation) bool { return o.wasRejected && w.ownerOf(o.reference) == m }
	returnsFee := isFeeAccount(account) && slices.ContainsFunc(w.rail.operations, isRejected)
	return m.mayDebit[account] || holdsReversed || returnsFee
}

// undoesCredit reports whether a debit takes back what the same payment has credited, as after a contradicted decision.
func (w *world) undoesCredit(debit entry) bool {
	transfer := uuidPattern.FindString(debit.Reference)
	return slices.ContainsFunc(w.entries(), func(e entry) bool {
		return strings.HasPrefix(e.Reference, transfer) && e.Account == debit.Account && e.change() == -debit.change()
	})
}
