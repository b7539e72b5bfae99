//go:build integration || slow

package histories

import (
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
