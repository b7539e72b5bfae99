package histories

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// kindOfWork has what the operator would do about an item, best first. m may be nil.
type kindOfWork struct {
	name    string
	choices func(w *world, it *workItem, m *money) []choice
}

// kindsOfWork are in the order in which the operator works on them.
var kindsOfWork = []kindOfWork{
	{"railsPaused", always("resume-rail")},
	{"incidents", (*world).incidentChoices},
	{"batches", always("approve-new-rows", "approve-batch")}, // Equal rows are one debt here.
	{"submissions", (*world).submissionChoices},
	{"statements", (*world).statementChoices},
	{"doubts", (*world).doubtChoices},
	{"breaks", (*world).breakChoices},
	{"suspense", (*world).suspenseChoices},
	{"exceptions", (*world).exceptionChoices},
	{"receivables", (*world).receivableChoices},
}

const dismiss = "settle:dismiss"

func (w *world) choicesFor(it *workItem, m *money) []choice {
	for _, k := range kindsOfWork {
		if k.name == it.Kind {
			return append(w.inventionChoices(it), k.choices(w, it, m)...)
		}
	}
	return nil
}

// inventionChoices undo the returns that never happened, whichever item of their money names them.
func (w *world) inventionChoices(it *workItem) (all []choice) {
	if w.isAboutCopy(it) { // That is a mishap of its own.
		return nil
	}
	for _, o := range it.Offers {
		verb, target, _ := strings.Cut(o.ID, ":")
		id, _, _ := strings.Cut(target, "/")
		if p := w.paymentNamed(id); (verb == "undo" || verb == "take-back") && p != nil && w.hasInventedMoney(p) {
			all = append(all, choice{offer: o.ID, prepare: func() { w.owners[p.ID].allowUndo(p) }})
		}
	}
	if len(w.taken[it.ID]) == maxActions-1 { // The money has come a long way, so it is taken back where it is.
		movesIt := func(c choice) bool {
			p := w.paymentNamed(strings.TrimPrefix(c.offer, "undo:"))
			return p != nil && p.Kind != "return"
		}
		all = append(slices.DeleteFunc(slices.Clone(all), movesIt), filter(all, movesIt)...)
	}
	return all
}

// always chooses the first of some offers that an item has.
func always(offers ...string) func(*world, *workItem, *money) []choice {
	return func(_ *world, it *workItem, _ *money) []choice {
		if i := slices.IndexFunc(offers, func(id string) bool { return it.offer(id) != nil }); i >= 0 {
			return []choice{{offer: offers[i]}}
		}
		return nil
	}
}

func (w *world) incidentChoices(it *workItem, _ *money) []choice {
	return []choice{{offer: "retry", about: it.About.IncidentKey}}
}

func (w *world) submissionChoices(it *workItem, _ *money) []choice {
	if !w.askRailAbout(submission{ID: it.About.SubmissionID}) {
		return nil
	}
	return []choice{{offer: "decide-submission:resend"}}
}

// statementChoices accept a statement that a restore has held again. The rail's present one then replaces it.
func (w *world) statementChoices(*workItem, *money) []choice {
	return []choice{{offer: "accept-statement", record: func() { clear(w.uploaded) }}}
}

// doubtChoices looks the operation in doubt up in the books of its place.
func (w *world) doubtChoices(it *workItem, m *money) []choice {
	p, reference := w.paymentNamed(it.About.TransactionID), w.operationInDoubt(it)
	decide := func(decision string) choice { return choice{offer: "decide:" + decision, about: reference} }
	isAtLoans := p != nil && slices.ContainsFunc(p.Legs, func(l leg) bool { return l.Account == eve && l.Side == "debit" })
	isAtLoans = isAtLoans && !strings.Contains(reference, ":return") // The legs of fees and splits are at the tenant's own system.
	hasLoan := p != nil && slices.ContainsFunc(p.Legs, func(l leg) bool { return l.Account == eve || isLoan(l.Account) })
	switch {
	case it.Cause == "BLOCKED" && m != nil && reference == "": // The account that refunds first gets back what was moved from it.
		return append(w.undoChoices(it, m), w.retryChoices(it)...)
	case p == nil || reference == "":
		return w.retryChoices(it)
	case it.Cause == "POSSIBLE_DUPLICATE" && w.isCreditedByAnother(p):
		return []choice{decide(rejected)}
	case it.Cause == "POSSIBLE_DUPLICATE", w.isExecuted(reference), it.offer("decide:rejected") == nil:
		return []choice{decide(done)}
	case strings.HasSuffix(reference, ":reverse") && hasLoan, strings.HasSuffix(reference, ":hold") && isAtLoans: // The hub cannot undo that.
		byHand := decide(done)
		byHand.prepare = func() { w.debitByHand(p) }
		return []choice{byHand}
	case it.offer("decide:resend") != nil:
		return []choice{{offer: "decide:resend", about: fmt.Sprint(reference, p.Version)}} // The copy may be lost too.
	}
	return []choice{{offer: "decide:retry", about: it.Cause}, {offer: "decide:rejected", about: reference, when: afterAWhile}}
}

// retryChoices retry a blocked payment once. If two restores have blocked it, the hub asks for a decision about each.
func (w *world) retryChoices(it *workItem) []choice {
	all := []choice{{offer: "decide:retry", about: it.Cause}}
	if w.restores > 1 && strings.Contains(w.read[it.ID], "the hub was restored") {
		all = append(all, choice{offer: "decide:retry", about: "the later restore", when: afterAWhile})
	}
	return all
}

// operationInDoubt returns the reference that the preview of a decision names, or "".
func (w *world) operationInDoubt(it *workItem) string {
	var preview struct{ TypedEffect struct{ Attempts []string } }
	if o := it.offer("decide:done"); o != nil {
		w.hub.post(operator, o.Path+"?dryRun=true", object{"decision": done, "reason": "a history"}).into(&preview)
	}
	return strings.Join(preview.TypedEffect.Attempts, " ")
}

func (w *world) isCreditedByAnother(p *payment) bool {
	return slices.ContainsFunc(w.rail.movements, func(m *movement) bool {
		hasCredited := func(other *payment) bool {
			isBegun := other.State == committed || creditsLoan(other) && other.State != aborted
			return other.ID != p.ID && isBegun && w.standsFor(other, m)
		}
		return w.standsFor(p, m) && slices.ContainsFunc(w.payments, hasCredited)
	})
}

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

// suspenseChoices give the money to those whom it was meant for.
func (w *world) suspenseChoices(it *workItem, m *money) []choice {
	if m == nil {
		return nil
	}
	account := m.payee
	if isWallet(account) { // A payout has come back.
		account = m.payer
	}
	inputs := object{"account": w.accountFor(m, account)}
	all := []choice{{offer: "assign", inputs: inputs, about: w.balances(m)[suspense].String()}}
	if p := w.paymentNamed(it.About.TransactionID); p != nil && w.isInvented(p) { // The operator first tries to undo that return.
		all[0].when = afterAWhile
	}
	for _, o := range it.Offers {
		if strings.HasPrefix(o.ID, "correct:") {
			all = append(all, choice{offer: o.ID, inputs: inputs})
		}
		if strings.HasPrefix(o.ID, "recover:") {
			all = append(all, choice{offer: o.ID})
		}
		if strings.HasPrefix(o.ID, "refund:") { // The rail keeps quiet about the first one.
			all = append(all, choice{offer: o.ID, when: afterAWhile})
		}
	}
	if it.offer("assign") == nil {
		all = append(all, w.undoChoices(it, m)...)
	}
	return all
}

func (w *world) exceptionChoices(it *workItem, m *money) (all []choice) {
	if p := w.paymentNamed(it.About.TransactionID); p != nil && m != nil {
		all = w.takeBackChoices(it, p, m)
	}
	for _, p := range filter(w.paymentsOf(m), w.deniesMovement) { // A recall may hide the row that contradicts it.
		if it.Cause == "rail.return" && !w.isTrue(m) {
			all = append(all, m.undoChoice(p))
		}
	}
	if o := it.offer(relink); o != nil {
		if id := o.Body["returnId"].(string); w.isReturnOf(id, m) && !w.isRecall(id) {
			all = append(all, choice{offer: relink})
		}
	}
	for _, o := range it.Offers { // The debt of a wrong booking must be open again before its return can move here.
		id, isUndo := strings.CutPrefix(o.ID, "undo:")
		if p := w.paymentNamed(id); isUndo && p != nil && p.Kind != "return" && w.owners[p.ID] != m && !w.isTrue(m) {
			all = append(all, choice{offer: o.ID, record: func() { w.owners[p.ID].noteUndo(p) }})
		}
	}
	if o := it.offer("return"); o != nil && m != nil && w.lacksReturn(o.Body["returnId"].(string), m) {
		all = slices.Concat(all, w.undoChoices(it, m), []choice{{offer: "return", when: afterRows}})
	}
	if w.isTrue(m) || w.isOpenInvention(it) || w.isMisplaced(it) {
		all = append(all, choice{offer: dismiss, when: afterRows})
	}
	return all
}

var inventedReference = regexp.MustCompile(`"providerReference":"(` + inventedID + `\w+)"`)

// isOpenInvention reports whether an item is about a return that never happened, and that the hub has not booked. It holds up the money.
func (w *world) isOpenInvention(it *workItem) bool {
	found := inventedReference.FindStringSubmatch(w.read[it.ID])
	return it.Cause == "rail.return" && found != nil && w.rail.byReceipt(found[1]) == nil
}

// lacksReturn reports whether the hub has yet to record the return with an id. One that the rail lacks is an operator's own.
func (w *world) lacksReturn(id string, m *money) bool {
	if w.isRecall(id) {
		return false
	}
	row := w.rail.byReceipt(id)
	if row == nil && strings.HasPrefix(id, inventedID) {
		return false
	}
	if strings.HasPrefix(id, letterID) { // It is about a refund, which the switch may have brought under an id of its own.
		return w.surplus(m) < 0
	}
	if row == nil {
		return !w.isTrue(m) || hasScheme(w) && w.isUnrecorded(w.paymentNamed(id), w.scheme.refunds[id])
	}
	booked := w.bookingOf(row)
	return w.isReturnOf(id, m) && (booked == nil || booked.Kind == "incoming")
}

func (w *world) receivableAt(it *workItem) *receivable {
	return first(w.receivables, func(r *receivable) bool {
		o := it.offer("write-off")
		return r.TransactionID == it.About.TransactionID && o != nil && o.Body["leg"] == r.Leg
	})
}

// receivableChoices recover a receivable from the accounts that have its money and can pay, and write the rest off.
func (w *world) receivableChoices(it *workItem, m *money) (all []choice) {
	r := w.receivableAt(it)
	if r == nil || m == nil {
		return nil
	}
	when := afterRows
	if slices.ContainsFunc(w.paymentsOf(m), func(p *payment) bool { return !p.final() }) { // It may still debit one of those accounts.
		when = afterAWhile
	}
	held, owes := w.balances(m), r.Owed.Amount
	if r.Account == m.payer || r.Account == m.payee {
		held[r.Account] = owes
	}
	for _, account := range slices.Sorted(maps.Keys(held)) {
		if amount := min(owes, held[account], w.funds(account)); amount > 0 {
			allow := func() { m.mayDebit[account] = true }
			inputs := object{"account": account, "amount": amount}
			c := choice{offer: "recover", inputs: inputs, about: owes.String(), when: when, prepare: allow}
			if r.Account != "" && r.Account != account { // It pays another's debt, so a reversal would still find its credit there.
				c.when = afterAWhile
			}
			all = append(all, c)
		}
	}
	return append(all, choice{offer: "write-off", inputs: object{"amount": owes}, when: when, record: func() { m.writtenOff += owes }})
}
