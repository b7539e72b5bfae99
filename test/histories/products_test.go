//go:build integration || slow

package histories

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// With the option products, greenbank binds several hooks of each kind. Committed hooks then make the starts that flows make with the
// option grants, on every side that greenbank has, and customers open agreements.

// taxAccount gets the excise, which is a second fee of the payer.
const taxAccount = "tax"

// listedAmount is rejected by the second screening hook. It is not half of another amount, or refunds would be rejected too.
const listedAmount cents = 17_00

// welcome has no daily limit, because each account earns it once for ever.
var welcome = grant{name: "welcome", from: promotions, to: "payer", most: 5_00}

// committedHook is a process whose starts serve one side.
type committedHook struct {
	process, side string
	starts        []grantedStart
}

var committedHooks = []committedHook{
	{"cashback", "payer", payersStarts[:2]},
	{"round-up", "payer", payersStarts[2:]},
	{"welcome", "payer", []grantedStart{{"welcome", welcome, "5", func(cents) cents { return 5_00 }}}},
	{"reward", "payee", payeesStarts[:1]},
	{"repayment", "payee", payeesStarts[1:]},
}

var productActions = []action{{
	verb: "pay-listed", weight: 1, names: "p", create: (*world).pay, fitsWorld: (*world).hasProducts,
	options: "from=ann to=wes|shop amount=" + listedAmount.String(),
}}

func (w *world) hasProducts() bool { return w.settings.options["products"] != "" }

func isFeeAccount(account string) bool { return account == feeAccount || account == taxAccount }

func exciseOn(tariff cents) cents { return tariff * 15 / 100 }

// addProducts adds the hooks and their grants to those that greenbank has.
func (w *world) addProducts(tenant object) {
	if !w.hasProducts() {
		return
	}
	hooks, grants := tenant["hooks"].(object), tenant["grants"].([]object)
	if hooks["payee"] == nil {
		hooks["payee"] = object{}
	}
	payer := hooks["payer"].(object)
	payer["screening"] = []object{{"process": "count"}, {"decision": "listed"}}
	payer["fees"] = []object{{"decision": "tariff"}, {"decision": "excise", "id": "excise", "accounts": object{"USD": taxAccount}}}
	for _, h := range committedHooks {
		side := hooks[h.side].(object)
		bound, _ := side["committed"].([]object)
		side["committed"] = append(bound, object{"process": h.process})
		grants = append(grants, h.starts[0].grant.settings(h.process))
	}
	tenant["grants"] = append(grants, agreementGrants()...)
}

func (w *world) deployProducts() {
	if !w.hasProducts() {
		return
	}
	const count = `<serviceTask id="tally"><extensionElements><z:taskDefinition type="payhub.payment.tally"/><z:ioMapping>
<z:input source='={name: "burst", key: payment.payerAccount, window: "PT1H"}' target="request"/>
</z:ioMapping></extensionElements></serviceTask><sequenceFlow id="then" sourceRef="tally" targetRef="allow"/>
<scriptTask id="allow"><extensionElements><z:script expression="=true" resultVariable="allowed"/></extensionElements></scriptTask>`
	models := map[string]string{
		"count.bpmn": process("count", "tally", count),
		"listed.dmn": decision("listed", "number(payment.amount.amount) != "+listedAmount.String()),
		"excise.dmn": decision("excise", "payment.fees.tariff * 0.15"),
	}
	for _, h := range committedHooks {
		models[h.process+".bpmn"] = h.model()
	}
	for _, kind := range agreementKinds {
		models[kind.process+".bpmn"] = kind.model("")
	}
	w.hub.deployAll(models)
}

func process(id, firstElement, elements string) string {
	const model = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="histories"><process id=%q isExecutable="true"><startEvent id="start"/>%s</process></definitions>`
	return fmt.Sprintf(model, id, sequenceFlow("start", firstElement)+elements)
}

func decision(id, expression string) string {
	const model = `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="%[1]s-model" name="%[1]s" namespace="histories">
<decision id="%[1]s" name="%[1]s"><literalExpression><text>%s</text></literalExpression></decision></definitions>`
	return fmt.Sprintf(model, id, expression)
}

// model runs the hook's first task again at its end, and that must pay nothing.
func (h committedHook) model() string {
	elements, next := `<endEvent id="end"/>`, "end"
	for i, s := range slices.Backward(append(slices.Clone(h.starts), h.starts[0])) {
		id := fmt.Sprint("task", i)
		elements, next = elements+optionalTask(id, "start", s.request(), next, next), id
	}
	return process(h.process, next, strings.ReplaceAll(elements, paidAmount, "number(payment.amount.amount)"))
}

// isGreenbanks reports whether a party of a payment has its account at greenbank.
func (p *payment) isGreenbanks(side string) bool {
	i := slices.Index([]string{"payer", "payee"}, side)
	return len(p.Legs) > i && p.Legs[i].Rail == "" && p.Legs[i].Tenant == green
}

// hookStarts returns the starts that a payment earns once it is COMMITTED.
func hookStarts(p *payment) (all []grantedStart) {
	if p.Links.Original != "" || p.Links.StartedBy != "" || p.Kind == "correction" {
		return nil
	}
	for _, h := range committedHooks {
		if p.isGreenbanks(h.side) {
			all = append(all, h.starts...)
		}
	}
	return all
}

// hasRunItsHooks reports whether the committed hooks of a COMMITTED payment were certainly due. Unlike a flow, they follow a late success.
func (w *world) hasRunItsHooks(p *payment) bool {
	own := filter(w.rail.operations, func(o *operation) bool { return w.transferOf(o) == p.transfer() })
	isPaid := slices.ContainsFunc(own, func(o *operation) bool { return o.paid != nil })
	restsOnOperator := func(o *operation) bool { // An operator has overruled a rejection, unless another rail has paid.
		return o.isMute || o.paid == nil && (o.state != rejected || !isPaid)
	}
	return !w.mayLackHooks[p.ID] && w.postedBy(p)[suspense] == 0 && !slices.ContainsFunc(own, restsOnOperator)
}

func (w *world) judgeProducts() {
	if !w.hasProducts() {
		return
	}
	for _, p := range filter(w.payments, func(p *payment) bool { return p.State == committed && !p.onlyBlue }) {
		w.judgeFees(p)
		w.judgeRejectedStarts(p)
	}
	w.judgeOnceForEver()
	w.judgeAgreements()
}

// judgeFees compares what a payment has posted to the two fee accounts with the tariffs that the history has deployed.
func (w *world) judgeFees(p *payment) {
	if p.Links.Original != "" || p.Kind == "correction" { // Those give fees back.
		return
	}
	m, posted := w.owners[p.ID], w.postedBy(p)
	tariffs := []cents{0}
	if !w.isGranted(p) {
		if p.isGreenbanks("payer") {
			tariffs = w.tariffs()
		}
		if w.hasPayeeFee() && p.isGreenbanks("payee") && p.Legs[1].Amount < p.Amount {
			posted[feeAccount] -= payeeFee
		}
	}
	if p.isGreenbanks("payer") && p.Amount == listedAmount {
		w.fail(authority, "a payment has passed a screening hook that rejects it", m, "%s", p.ID)
	}
	isCharged := func(tariff cents) bool { return posted[feeAccount] == tariff && posted[taxAccount] == exciseOn(tariff) }
	if !slices.ContainsFunc(tariffs, isCharged) {
		w.fail(books, "a payment's fees differ from its hooks", m, "the %s %s has posted %v", p.Kind, p.ID, w.postedBy(p))
	}
}

// tariffs lists each one that was deployed, because a restore may bring an earlier one back.
func (w *world) tariffs() []cents {
	all := []cents{firstTariff}
	for _, s := range filter(w.played, func(s step) bool { return s.verb == "change-fee" }) {
		all = append(all, parseCents(s.options["to"]))
	}
	return all
}

// judgeRejectedStarts requires that a start which a fixed account was to pay has exceeded a bound, if the hub says so.
func (w *world) judgeRejectedStarts(parent *payment) {
	for _, s := range filter(hookStarts(parent), func(s grantedStart) bool { return s.grant.from == promotions }) {
		isOverLimit := func(f failedStart) bool { return f.Name == s.name && f.Failure.Code == "LIMIT_EXCEEDED" }
		if !slices.ContainsFunc(parent.FailedStarts, isOverLimit) {
			continue
		}
		wanted, account := s.amount(parent.Amount), w.accountAt(parent, s.grant.to)
		ofParent, ofAccount := wanted, wanted
		for _, p := range filter(w.payments, func(p *payment) bool { return p.Grant == s.grant.name && w.owners[p.ID] != nil }) {
			if p.Links.StartedBy == parent.transfer() && p.Reference == s.name || w.owners[p.ID].payee != account {
				continue
			}
			if ofAccount += p.Amount; p.Links.StartedBy == parent.transfer() {
				ofParent += p.Amount
			}
		}
		leg := parent.Legs[slices.Index([]string{"payer", "payee"}, s.grant.party())]
		if ofParent <= min(s.grant.most, leg.Amount) && ofAccount <= max(s.grant.perDay, wanted) {
			w.fail(owed, "a start within its grant is rejected", w.owners[parent.ID], "%s of %s", s.name, parent.ID)
		}
	}
}

// judgeOnceForEver leaves out the starts of an ABORTED parent, which the hub takes back and a limit forgets.
func (w *world) judgeOnceForEver() {
	earned := map[string]cents{}
	for _, p := range filter(w.payments, func(p *payment) bool { return p.Grant == welcome.name }) {
		if m, parent := w.owners[p.ID], w.paymentNamed(p.Links.StartedBy); m != nil && (parent == nil || !w.wasAborted[parent.ID]) {
			earned[m.payee] += w.creditedBy(p)
		}
	}
	for _, account := range slices.Sorted(maps.Keys(earned)) {
		if earned[account] > welcome.most {
			w.fail(once, "an account earns twice what it earns once for ever", nil, "%s has got %s", account, earned[account])
		}
	}
}
