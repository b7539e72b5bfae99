//go:build integration || slow

package histories

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// With the option grants, greenbank's flows move money beside their payments under named grants. Each such start is a money of its own,
// so the checks of its parent need no allowance for it.

// promotions is the fixed account that pays each cashback.
const promotions = "promotions"

// accountAttributes name the further accounts of customers.
var accountAttributes = map[string]map[string]string{
	"ann":  {"savings": "ann-savings", "creditLine": "ann-credit"},
	"shop": {"creditLine": "shop-credit"},
}

// grant is an entry of the tenant's settings. Its ends are promotions, a party, or the attribute of a party.
type grant struct {
	name, from, to string
	// most bounds the starts of one payment, and perDay those between two accounts. Without perDay an account earns it once for ever.
	most, perDay cents
}

var (
	cashback  = grant{"cashback", promotions, "payer", 4_00, 9_00}
	reward    = grant{"reward", promotions, "payee", 4_00, 9_00}
	roundUp   = grant{"round-up", "payer", "payer.savings", 2_00, 50_00}
	overdraft = grant{"overdraft", "payer.creditLine", "payer", 60_00, 100_00}
	repayment = grant{"repayment", "payee", "payee.creditLine", 20_00, 50_00}
)

func (g grant) settings(process string) object {
	end := func(name string) any {
		if name == promotions || name == loanAccount {
			return object{"account": name}
		}
		return name
	}
	limit := object{"period": "day", "amount": g.perDay, "currency": "USD"}
	if g.perDay == 0 {
		limit = object{"period": "ever", "count": 1, "currency": "USD"}
	}
	return object{"name": g.name, "process": process, "from": end(g.from), "to": end(g.to), "most": g.most, "limit": limit}
}

// party is the one that a grant serves: payer or payee.
func (g grant) party() string {
	party, _, _ := strings.Cut(g.to, ".")
	return party
}

// grantedStart is a task of a flow. formula is its amount in FEEL, and amount is the same for the judge.
type grantedStart struct {
	name    string
	grant   grant
	formula string
	amount  func(paid cents) cents
}

const paidAmount = "number(amount.amount)"

// overdraftStart comes before the hold, and only if the payer lacks money.
var overdraftStart = grantedStart{
	name: "overdraft", grant: overdraft, formula: "number(prepared.payer.amount.amount) - number(balance.available)",
}

func threePercent(g grant) grantedStart {
	return grantedStart{g.name, g, "floor(" + paidAmount + " * 3) / 100", func(paid cents) cents { return paid * 3 / 100 }}
}

// payersStarts and payeesStarts follow a COMMITTED payment. The bonus fits only beside the cashback of a small one.
var (
	payersStarts = []grantedStart{
		threePercent(cashback),
		{"bonus", cashback, "3.5", func(cents) cents { return 3_50 }},
		{"round-up", roundUp, "3 - modulo(" + paidAmount + ", 3)", func(paid cents) cents { return 3_00 - paid%3_00 }},
	}
	payeesStarts = []grantedStart{
		threePercent(reward),
		{"repayment", repayment, "floor(" + paidAmount + " * 20) / 100", func(paid cents) cents { return paid / 5 }},
	}
)

// grantingFlow is a flow of the tenant that uses grants. kind is that of its payments in /v1.
type grantingFlow struct {
	kind, purpose, builtIn string
	mayOverdraw            bool
	starts                 []grantedStart
}

var grantingFlows = []grantingFlow{
	{"transfer", "payment-transfer", "payment-between-accounts", true, payersStarts},
	{"payout", "payout", "payment-payout", true, payersStarts},
	{"incoming", "incoming-payment", "payment-incoming", false, payeesStarts},
	{"collection", "rail-collection", "payment-collection", false, payeesStarts},
}

func (f grantingFlow) allStarts() []grantedStart {
	if f.mayOverdraw {
		return append([]grantedStart{overdraftStart}, f.starts...)
	}
	return f.starts
}

// grantingFlows has only the overdrafts in a world whose hooks make the other starts.
func (w *world) grantingFlows() (all []grantingFlow) {
	for _, f := range grantingFlows {
		if w.hasProducts() {
			f.starts = nil
		}
		if len(f.allStarts()) > 0 {
			all = append(all, f)
		}
	}
	return all
}

// flowOf returns the starts of a payment's flow and hooks, or the zero value for one that may use no grant.
func (w *world) flowOf(p *payment) (found grantingFlow) {
	if i := slices.IndexFunc(grantingFlows, func(f grantingFlow) bool { return f.kind == p.Kind }); i >= 0 && p.Links.StartedBy == "" {
		found = grantingFlows[i]
	}
	if w.hasProducts() {
		found.starts = hookStarts(p)
	}
	return found
}

// isGranted reports whether the flow or a hook of another payment has started one under a named grant.
func (w *world) isGranted(p *payment) bool { return p.Grant != "" && w.instalmentOf(p) == nil }

var grantActions = []action{
	{
		verb: "overdraw", weight: 5, names: "p", fitsWorld: (*world).hasGrants,
		options: "from=ann to=wes|wes|shop|cat keep=0|5 wait=|||confirm" + amounts + railResponses,
		create: func(w *world, s step) {
			w.spend(parseStep("spend account=ann keep=" + s.options["keep"]))
			w.pay(s)
		},
	},
	{
		verb: "end-promotions", weight: 1, fitsWorld: (*world).hasGrants,
		onWorld: func(w *world, _ step) { w.spend(parseStep("spend keep=1 account=" + promotions)) },
	},
	{
		verb: "undo-take-back", weight: 3, names: "k",
		fitsItem: func(w *world, it *item) bool { return it.kind == "granted" && len(w.takeBacksOf(it.money)) > 0 },
		onItem: func(w *world, it *item, s step) {
			w.undo(&item{id: last(w.takeBacksOf(it.money)).ID, money: it.money}, s)
		},
	},
}

func (w *world) hasGrants() bool { return w.settings.options["grants"] != "" || w.hasProducts() }

// addGrants adds the grants to greenbank's settings.
func (w *world) addGrants(tenant object) {
	if !w.hasGrants() {
		return
	}
	var all []object
	for _, f := range w.grantingFlows() {
		for _, s := range slices.CompactFunc(slices.Clone(f.allStarts()), func(a, b grantedStart) bool { return a.grant == b.grant }) {
			all = append(all, s.grant.settings("own-"+f.purpose))
		}
	}
	tenant["grants"] = all
}

// addGrantedStarts puts the starts around the built-in flow. Refunds and started payments run them too, and must earn nothing.
func (w *world) addGrantedStarts(flows map[string]string) {
	if !w.hasGrants() {
		return
	}
	for _, f := range w.grantingFlows() {
		flow := cmp.Or(flows[f.purpose], ownFlow(f.purpose, "split", "{amount: 0}", f.builtIn))
		var added string
		if len(f.starts) > 0 {
			flow = strings.ReplaceAll(flow, `sourceRef="pay"`, `sourceRef="granted"`)
			added = sequenceFlow("pay", "moved") + gateway("moved", `paymentOutcome.state = "COMMITTED"`, f.starts[0].name, "granted") +
				`<intermediateThrowEvent id="granted"/>`
		}
		for i, s := range f.starts {
			next := "granted"
			if i+1 < len(f.starts) {
				next = f.starts[i+1].name
			}
			added += s.task(next)
		}
		if f.mayOverdraw {
			flow = strings.Replace(flow, `sourceRef="add" targetRef="pay"`, `sourceRef="add" targetRef="prepare"`, 1)
			added += overdraftTasks()
		}
		flows[f.purpose] = strings.Replace(flow, "</process>", added+"</process>", 1)
	}
}

func overdraftTasks() string {
	return `<serviceTask id="prepare"><extensionElements><z:taskDefinition type="payhub.payment.prepare"/></extensionElements></serviceTask>
<callActivity id="checks"><extensionElements><z:calledElement processId="payment-checks"/></extensionElements></callActivity>` +
		sequenceFlow("prepare", "hooked") + sequenceFlow("checks", "hooked") +
		gateway("hooked", "prepared.awaitsHooks", "checks", "balance") +
		optionalTask("balance", "balance", `{of: "payer"}`, "lacks", "pay") +
		gateway("lacks", overdraftStart.formula+" > 0", overdraftStart.name, "pay") + overdraftStart.task("pay")
}

// request waits only for an overdraft, so the other starts may end after their parent's refund or return.
func (s grantedStart) request() string {
	return fmt.Sprintf(`{name: %q, grant: %q, amount: %s, wait: %t}`, s.name, s.grant.name, s.formula, s.grant == overdraft)
}

func (s grantedStart) task(next string) string {
	return optionalTask(s.name, "start", s.request(), next, next)
}

// optionalTask is a money task after whose rejection the flow goes on.
func optionalTask(id, task, request, next, onError string) string {
	const element = `<serviceTask id="%[1]s"><extensionElements><z:taskDefinition type="payhub.payment.%s"/>
<z:ioMapping><z:input source='=%s' target="request"/></z:ioMapping></extensionElements></serviceTask>
<boundaryEvent id="no-%[1]s" attachedToRef="%[1]s"><errorEventDefinition/></boundaryEvent>`
	return fmt.Sprintf(element, id, task, request) + sequenceFlow(id, next) + sequenceFlow("no-"+id, onError)
}

func gateway(id, condition, then, otherwise string) string {
	const element = `<exclusiveGateway id="%[1]s" default="%[1]s_%[4]s"/>
<sequenceFlow id="%[1]s_%[3]s" sourceRef="%[1]s" targetRef="%[3]s"><conditionExpression>=%[2]s</conditionExpression></sequenceFlow>`
	return fmt.Sprintf(element, id, condition, then, otherwise) + sequenceFlow(id, otherwise)
}

func sequenceFlow(from, to string) string {
	return fmt.Sprintf(`<sequenceFlow id="%[1]s_%[2]s" sourceRef="%[1]s" targetRef="%[2]s"/>`, from, to)
}

// granting is what the judge of grants remembers of the steps.
type granting struct {
	// wasAborted has the payments that the hub has ever shown as ABORTED.
	wasAborted map[string]bool
	// mayLackFlow has those that may have committed without their flow: after a failure, a doubt or a restore.
	mayLackFlow map[string]bool
	// mayLackHooks has those whose committed hooks may not have been due yet at a restore.
	mayLackHooks map[string]bool
	agreements   []*agreement
	// earlierDebts are the receivables of the observation before the last one.
	earlierDebts []*receivable
}

func (w *world) noteStates() {
	for _, p := range w.payments {
		w.wasAborted[p.ID] = w.wasAborted[p.ID] || p.State == aborted
		w.mayLackFlow[p.ID] = w.mayLackFlow[p.ID] || p.State == aborted || p.State == inDoubt
	}
}

// noteLostFlows precedes a restore. The recovery brings a payment that the backup lacks back without its flow.
func (w *world) noteLostFlows() {
	for _, p := range filter(w.payments, func(p *payment) bool { return !p.final() }) {
		w.mayLackFlow[p.ID] = true
	}
	maps.Copy(w.mayLackHooks, w.mayLackFlow)
}

// awaitTakeBacks lets the flows of ABORTED parents end, because only their settlement takes a start back. It reports whether it has waited.
func (w *world) awaitTakeBacks() bool {
	isPending := func(p *payment) bool {
		parent := w.paymentNamed(p.Links.StartedBy)
		return p.Grant != "" && p.State == committed && parent != nil && parent.State == aborted && len(w.takeBacksOf(w.owners[p.ID])) == 0
	}
	if w.settings.options["waits"] != "after" || !slices.ContainsFunc(w.payments, isPending) {
		return false
	}
	w.endWaits()
	w.finishPayments()
	return true
}

// adoptGranted gives a new payment under a grant its money and an item, such as p1.cashback. The world's own tables choose its accounts.
// A payment that no start explains gets neither, and the judge reports it.
func (w *world) adoptGranted(p *payment) {
	parent := w.paymentNamed(p.Links.StartedBy)
	if !w.isGranted(p) || w.owners[p.ID] != nil || parent == nil || w.owners[parent.ID] == nil {
		return
	}
	s, isKnown := w.startOf(parent, p)
	if !isKnown {
		return
	}
	of := w.owners[parent.ID]
	name := first(w.items, func(it *item) bool { return it.money == of }).name + "." + s.name
	for w.item(name) != nil { // One debt may have several payments.
		name += "+"
	}
	m := w.newMoney(name, w.accountAt(parent, s.grant.from), w.accountAt(parent, s.grant.to), p.Amount)
	m.orders, m.isGranted, m.steps = 1, true, slices.Clone(of.steps)
	m.mayDebit[m.payer], m.mayCredit = true, map[string]bool{m.payer: true, m.payee: true, suspense: true}
	w.newItem(name, "granted", m).id = p.ID
	w.owners[p.ID] = m
	w.judgeDebtor(p, w.accountAt(parent, s.grant.party()))
}

// startOf returns the task of a parent's flow or hook that has started a payment.
func (w *world) startOf(parent, p *payment) (grantedStart, bool) {
	for _, s := range w.flowOf(parent).allStarts() {
		if s.name == p.Reference && s.grant.name == p.Grant {
			return s, true
		}
	}
	return grantedStart{}, false
}

// accountAt returns the account that an end of a grant stands for in a payment.
func (w *world) accountAt(parent *payment, end string) string {
	party, attribute, hasAttribute := strings.Cut(end, ".")
	account := end
	switch party {
	case "payer":
		account = w.owners[parent.ID].payer
	case "payee": // An operator chooses the account of a row that it credits.
		account = parent.Legs[1].Account
	}
	if hasAttribute {
		return accountAttributes[account][attribute]
	}
	return account
}

// judgeDebtor checks a new payment under a grant against the debts that were open before and after its start.
func (w *world) judgeDebtor(p *payment, party string) {
	for _, r := range w.receivables {
		isSame := func(old *receivable) bool { return old.TransactionID == r.TransactionID && old.Leg == r.Leg }
		isKnown := p.CreatedAt.Sub(time.UnixMilli(r.Since)) > debtorsLag
		if r.Account == party && isKnown && slices.ContainsFunc(w.earlierDebts, isSame) {
			w.fail(authority, "a debtor uses a grant", w.owners[p.ID], "%s owes %s", party, r.Owed.Amount)
		}
	}
}
