//go:build integration || slow

package histories

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"time"
)

// loanAccount pays a shop for what is bought on credit, and gets the instalments.
const loanAccount = "loans"

// instalmentEvery is long enough that no timer fires while a step waits.
const instalmentEvery = 30 * time.Minute

// instalmentFees is each start's maxFees.
const instalmentFees cents = 3_00

var (
	rent      = grant{"rent", "holder", "counterparty", 15_00, 50_00}
	loan      = grant{"loan", loanAccount, "counterparty", 30_00, 50_00}
	repayLoan = grant{"repay-loan", "holder", loanAccount, 15_00, 50_00}
)

// agreementKind is a process. Its first start is due at the opening, and each further one a period later.
type agreementKind struct {
	process string
	starts  []plannedStart
}

type plannedStart struct {
	grant  grant
	amount cents
}

var agreementKinds = []agreementKind{
	{"standing-order", []plannedStart{{rent, 11_00}, {rent, 11_00}, {rent, 11_00}}},
	{"pay-later", []plannedStart{{loan, 24_00}, {repayLoan, 12_00}, {repayLoan, 12_00}}},
}

// agreement is one that the hub has accepted. Ann is its holder.
type agreement struct {
	agreementKind
	name, id, counterparty string
	order                  *order
	openedAt, cancelledAt  time.Time
	// body is that of the order, and phone is the number by which it names Ann.
	body  object
	phone string
}

// instalment is a start of an agreement. It is a money of its own, with an item such as a1.2.
type instalment struct {
	plannedStart
	of     *agreement
	number int
}

var agreementActions = []action{
	{
		verb: "agree", weight: 4, names: "a", create: (*world).agree, fitsWorld: (*world).hasProducts,
		options: "to=shop|cat|wes" + railResponses,
	},
	{verb: "borrow", weight: 3, names: "a", create: (*world).agree, fitsWorld: (*world).hasProducts, options: "to=shop"},
	{
		verb: "fall-due", weight: 8, options: railResponses, onWorld: func(w *world, _ step) { w.passPeriods(1) },
		fitsWorld: func(w *world) bool { return slices.ContainsFunc(w.agreements, (*agreement).isRunning) },
	},
	{
		verb: "repeat-agreement", weight: 4, onItem: func(w *world, it *item, _ step) { w.sendAgreement(w.agreementOf(it)) },
		fitsItem: func(w *world, it *item) bool { return w.agreementOf(it) != nil && w.agreementOf(it).order.era == w.era },
	},
	{
		verb: "cancel-agreement", weight: 4, onItem: func(w *world, it *item, _ step) { w.cancelAgreement(w.agreementOf(it)) },
		fitsItem: func(w *world, it *item) bool { return w.agreementOf(it) != nil && w.agreementOf(it).isRunning() },
	},
}

func agreementGrants() []object {
	return []object{rent.settings("standing-order"), loan.settings("pay-later"), repayLoan.settings("pay-later")}
}

// model runs each start twice, and that must pay once. A planted bug gives the second name a suffix. A loan that has failed is not repaid.
func (k agreementKind) model(suffix string) string {
	const request = `{name: "%d%s", grant: %q, amount: %s, maxFees: %s, description: label + ".%[1]d", wait: %[6]t}`
	const timer = `<intermediateCatchEvent id=%q><timerEventDefinition>
<timeDate>=date and time(openedAt) + duration("PT%dM")</timeDate></timerEventDefinition></intermediateCatchEvent>`
	elements, next := `<endEvent id="end"/>`, "end"
	for i, s := range slices.Backward(k.starts) {
		task, again, due := fmt.Sprint("pay", i), fmt.Sprint("again", i), fmt.Sprint("due", i)
		onError := next
		if s.grant == loan {
			elements += gateway("lent", `startedPayment.state = "COMMITTED"`, next, "end")
			next, onError = "lent", "end"
		}
		named := func(suffix string) string {
			return fmt.Sprintf(request, i+1, suffix, s.grant.name, s.amount, instalmentFees, s.grant == loan)
		}
		elements += optionalTask(task, "start", named(""), again, onError) + optionalTask(again, "start", named(suffix), next, onError)
		if next = task; i > 0 {
			elements += fmt.Sprintf(timer, due, i*int(instalmentEvery.Minutes())) + sequenceFlow(due, task)
			next = due
		}
	}
	return process(k.process, next, elements)
}

func (a *agreement) dueAt(number int) time.Time {
	return a.openedAt.Add(time.Duration(number-1) * instalmentEvery)
}

func (a *agreement) isCancelled() bool { return !a.cancelledAt.IsZero() }

func (a *agreement) isRunning() bool {
	return !a.isCancelled() && time.Now().Before(a.dueAt(len(a.starts)))
}

func (a *agreement) instalment(number int) *instalment {
	return &instalment{a.starts[number-1], a, number}
}

func (i *instalment) name() string { return fmt.Sprint(i.of.name, ".", i.number) }

// accountAt returns the account or wallet that an end of a grant stands for.
func (a *agreement) accountAt(end string) string {
	return map[string]string{"holder": "ann", "counterparty": a.counterparty, loanAccount: loanAccount}[end]
}

// agreementOf returns the agreement whose first instalment an item is, or nil.
func (w *world) agreementOf(it *item) *agreement {
	return first(w.agreements, func(a *agreement) bool { return it.name == a.instalment(1).name() })
}

// agree opens a standing order or a loan. The world's own table says which money each start may move.
func (w *world) agree(s step) {
	a := &agreement{agreementKind: agreementKinds[0], name: s.subject, counterparty: s.options["to"]}
	if a.openedAt = time.Now().Truncate(time.Second); s.verb == "borrow" {
		a.agreementKind = agreementKinds[1]
	}
	variables := object{"label": a.name, "openedAt": a.openedAt.UTC().Format(time.RFC3339)}
	body := object{"holder": w.party("ann"), "counterparty": w.party(a.counterparty), "variables": variables}
	a.body, a.phone = body, w.phones["ann"]
	a.order = &order{caller: green, path: "/v1/processes/" + a.process + "/instances", key: a.name, body: body, era: w.era}
	if w.sendAgreement(a); a.id == "" {
		return
	}
	w.agreements = append(w.agreements, a)
	w.itemOf(a.instalment(1))
}

// sendAgreement sends the opening, for the first time or again.
func (w *world) sendAgreement(a *agreement) {
	var opened struct{ Agreement string }
	switch got := w.send(a.order); {
	case got.status == http.StatusServiceUnavailable:
	case got.status == http.StatusConflict && a.isCancelled() && w.restores > 0: // Only its cancellation is left.
	case got.status == http.StatusConflict && w.restores > 0 && a.phone != w.phones["ann"]: // Bob has the number of the lost opening.
		a.phone, a.body["holder"] = w.phones["ann"], w.party("ann")
		w.sendAgreement(a)
	case got.into(&opened) && a.id == "":
		a.id = opened.Agreement
	case !got.ok() && a.id != "":
		w.fail(views, "the repeat of an accepted opening is rejected", nil, "%s: %s", a.name, got)
	case opened.Agreement != a.id:
		w.fail(once, "a repeated opening makes another agreement", nil, "%s was %s, and is now %s", a.name, a.id, opened.Agreement)
	}
}

// repeatOpenings has the caller send those again that it has not cancelled, because a restore may have lost them.
func (w *world) repeatOpenings() {
	for _, a := range filter(w.agreements, func(a *agreement) bool { return a.order.era == w.era && !a.isCancelled() }) {
		w.sendAgreement(a)
	}
}

func (w *world) cancelAgreement(a *agreement) {
	var shown struct{ State string }
	if w.hub.post(green, "/v1/agreements/"+a.id+"/cancel", object{}).into(&shown) && shown.State != "COMPLETED" {
		a.cancelledAt = time.Now()
	}
}

// passPeriods stops the hub meanwhile, as passDays does.
func (w *world) passPeriods(periods int) {
	w.restart(func() { time.Sleep(time.Duration(periods) * instalmentEvery) })
	time.Sleep(2 * time.Second)
}

// finishAgreements lets every start fall due, also those of a cancelled agreement.
func (w *world) finishAgreements() {
	if len(w.agreements) == 0 {
		return
	}
	w.repeatOpenings()
	if slices.ContainsFunc(w.agreements, func(a *agreement) bool { return time.Now().Before(a.dueAt(len(a.starts))) }) {
		w.passPeriods(2)
	}
	time.Sleep(2 * time.Second)
	w.observe()
}

// listedAgreement is an item of /v1/agreements.
type listedAgreement struct{ ID, State string }

func (w *world) listAgreements() []listedAgreement {
	return list[listedAgreement](w.hub, green, "/v1/agreements?account=ann&")
}

// awaitAgreements gives a start that waits for its payment's outcome its next polls, which are a minute apart. It reports whether it has
// waited.
func (w *world) awaitAgreements() bool {
	haveEnded := func() bool {
		return !slices.ContainsFunc(w.listAgreements(), func(l listedAgreement) bool { return l.State == "ACTIVE" })
	}
	if len(w.agreements) == 0 || haveEnded() {
		return false
	}
	within(3*time.Minute, haveEnded)
	w.finishPayments()
	return true
}

var instalmentName = regexp.MustCompile(`\b(a\d+)\.([1-3])$`)

// instalmentOf returns the start that a payment's description names, or nil.
func (w *world) instalmentOf(p *payment) *instalment {
	found := instalmentName.FindStringSubmatch(p.Description)
	if found == nil || p.Links.Original != "" {
		return nil
	}
	if a := first(w.agreements, func(a *agreement) bool { return a.name == found[1] }); a != nil {
		return a.instalment(int(found[2][0] - '0'))
	}
	return nil
}

func (w *world) itemOf(i *instalment) *item {
	if it := w.item(i.name()); it != nil {
		return it
	}
	m := w.newMoney(i.name(), i.of.accountAt(i.grant.from), i.of.accountAt(i.grant.to), i.amount)
	m.orders, m.mayDebit[m.payer] = 1, true
	return w.newItem(i.name(), "instalment", m)
}

func (w *world) adoptInstalment(p *payment) {
	if i := w.instalmentOf(p); i != nil && w.owners[p.ID] == nil {
		it := w.itemOf(i)
		it.id, w.owners[p.ID] = p.ID, it.money
	}
}

// judgeAgreements compares the starts and the list of agreements with what the caller has opened and cancelled.
func (w *world) judgeAgreements() {
	if len(w.agreements) == 0 {
		return
	}
	all := w.listAgreements()
	for _, a := range w.agreements {
		want := listedAgreement{a.id, map[bool]string{true: "CANCELLED", false: "COMPLETED"}[a.isCancelled()]}
		shown := filter(all, func(l listedAgreement) bool { return l.ID == a.id })
		mayBeLost := a.isCancelled() && w.restores > 0 && len(shown) == 0
		if !slices.Equal(shown, []listedAgreement{want}) && a.order.era == w.era && !mayBeLost {
			w.fail(views, "the list differs from an agreement", nil, "%s is %s, and is listed as %v", a.name, want.State, shown)
		}
		for number := range len(a.starts) {
			w.judgeInstalment(a.instalment(number + 1))
		}
	}
	sums := map[string]cents{}
	for _, p := range filter(w.payments, func(p *payment) bool { return p.State == committed && w.instalmentOf(p) != nil }) {
		g := w.instalmentOf(p).grant
		key := g.name + " on " + p.CreatedAt.UTC().Format(time.DateOnly)
		if !w.wasAborted[p.ID] { // A late success cannot be refused.
			sums[key] += p.Amount
		}
		if sums[key] > g.perDay {
			w.fail(authority, "a holder's agreements exceed their limit", w.owners[p.ID], "the %s is %s", key, sums[key])
		}
	}
}

func (w *world) judgeInstalment(i *instalment) {
	a, dueAt := i.of, i.of.dueAt(i.number)
	made := filter(w.payments, func(p *payment) bool { other := w.instalmentOf(p); return other != nil && other.name() == i.name() })
	if len(made) == 0 {
		if w.isOwed(i) {
			w.fail(owed, "an agreement skips a start", nil, "%s", i.name())
		}
		return
	}
	p, m := made[0], w.owners[made[0].ID]
	switch {
	case len(made) > 1:
		w.fail(once, "one start has made two payments", m, "%s is %s and %s", i.name(), p.ID, made[1].ID)
	case a.isCancelled() && dueAt.After(a.cancelledAt):
		w.fail(authority, "a cancelled agreement has made a start", m, "%s", p.ID)
	case p.CreatedAt.Before(dueAt):
		w.fail(authority, "an agreement has made a start before it was due", m, "%s", p.ID)
	case p.Amount != i.amount || -w.postedBy(p)[m.payer] > i.amount+instalmentFees:
		w.fail(authority, "a start has posted other than its agreement says", m, "%s of %s has posted %v", p.ID, p.Amount, w.postedBy(p))
	}
}

// isOwed reports whether nothing can have stopped a start: a cancellation, a failed loan, a debt of the holder, or the grant's limit.
func (w *world) isOwed(i *instalment) bool {
	a, counted := i.of, i.amount
	for _, p := range w.payments {
		if other := w.instalmentOf(p); other != nil && other.grant == i.grant {
			counted += p.Amount
		}
		if m := w.owners[p.ID]; p.has("debit", roleReceivable) && (m == nil || m.payer == "ann" || m.payee == "ann") {
			return false
		}
	}
	if lent := w.paymentOf(w.itemOf(a.instalment(1))); i.grant == repayLoan && (lent.State != committed || w.mayLackFlow[lent.ID]) {
		return false
	}
	return !a.isCancelled() && a.order.era == w.era && counted <= i.grant.perDay
}
