//go:build integration || slow

package histories

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/payment/journal"
)

// With the option starts, the flow of a payment to the shop passes a part of it on, if the order's metadata names a payee.
const (
	sweptAmount cents = 4_00
	sweepFees   cents = 3_00
)

// channel is the role of a program that starts payments at the engine.
const channel = "channel"

var startActions = []action{
	{
		verb: "sweep", weight: 5, names: "s", create: (*world).sweep, fitsWorld: (*world).hasStarts,
		options: "from=ann|wes|wes to=shop onward=bob|zoe|zoe" + amounts + railResponses,
	},
	{
		verb: "pay-start-again", weight: 8, options: railResponses, onItem: (*world).payStartAgain,
		fitsItem: func(w *world, it *item) bool { return it.kind == "started" && w.paymentOf(it).State == aborted },
	},
	{
		verb: "collect-insistently", weight: 2, names: "c", create: (*world).collectInsistently, fitsWorld: (*world).hasStarts,
		options: "rail=pending|pending|silent|rejected" + amounts,
	},
	{
		verb: "start-at-engine", weight: 2, names: "p", create: (*world).startAtEngine, fitsWorld: (*world).hasStarts,
		options: "to=shop|cat" + amounts,
	},
}

func (w *world) hasStarts() bool { return w.settings.options["starts"] != "" }

// addSweeps appends the start to the tenant's flows. It runs twice, and must pay once.
func (w *world) addSweeps(flows map[string]string) {
	if !w.hasStarts() {
		return
	}
	const onward = `customData[key = "onward"][1].value`
	request := fmt.Sprintf(`{name: "sweep", amount: %s, maxFees: %s, payee: {partyIdType: "MSISDN", partyIdentifier: %s, fspId: %s}}`,
		sweptAmount, sweepFees, onward, `customData[key = "institution"][1].value`)
	tail := `<sequenceFlow id="third" sourceRef="pay" targetRef="wanted"/><exclusiveGateway id="wanted" default="no"/><endEvent id="end"/>
<sequenceFlow id="no" sourceRef="wanted" targetRef="end"/><sequenceFlow id="yes" sourceRef="wanted" targetRef="sweep">
<conditionExpression>=paymentOutcome.state = "COMMITTED" and ` + onward + ` != null</conditionExpression></sequenceFlow>
<serviceTask id="sweep"><extensionElements><z:taskDefinition type="payhub.payment.start"/>
<z:ioMapping><z:input source='=` + request + `' target="request"/></z:ioMapping></extensionElements>
<multiInstanceLoopCharacteristics isSequential="true"><extensionElements><z:loopCharacteristics inputCollection="=[1, 2]"/>
</extensionElements></multiInstanceLoopCharacteristics></serviceTask></process>`
	for purpose, builtIn := range map[string]string{"payment-transfer": "payment-between-accounts", "rail-collection": "payment-collection"} {
		flow := cmp.Or(flows[purpose], ownFlow(purpose, "split", "{amount: 0}", builtIn))
		flows[purpose] = strings.Replace(flow, "</process>", tail, 1)
	}
	const repeats = `<sequenceFlow id="failed" sourceRef="wanted" targetRef="repeat"><conditionExpression>` +
		`=paymentOutcome.state = "ABORTED" and repeatOf = null and customData[key = "insists"][1].value != null` +
		`</conditionExpression></sequenceFlow>`
	repeat := repeats + optionalTask("repeat", "repeat", `{name: "second"}`, "end", "end")
	flows["rail-collection"] = strings.Replace(flows["rail-collection"], "</process>", repeat+"</process>", 1)
}

// startID returns the id that the hub derives for a payment which it starts itself.
func startID(parts ...string) string {
	return journal.TransactionID(green, "flow.start", strings.Join(parts, "\x00"))
}

// collectInsistently orders a collection that its flow repeats once if it fails. Both attempts are for the same debt.
func (w *world) collectInsistently(s step) {
	m := w.newMoney(s.subject, "wes", "shop", parseCents(s.options["amount"]))
	m.mayDebit["wes"] = true
	payer, it := w.party("wes"), w.newItem(s.subject, "order", m)
	payer["institution"] = w.rail.id
	body := object{"from": payer, "to": w.party("shop"), "amount": m.amount, "currency": "USD", "metadata": object{"insists": "yes"}}
	it.order = &order{caller: green, path: "/v1/payments", key: s.subject, body: body, era: w.era}
	if w.submit(it); it.id != "" {
		id := startID("repeat", it.id, "second")
		w.newItem(s.subject+".second", "repeated", m).id, w.owners[id] = id, m
	}
}

// startAtEngine is a channel that sends its request twice, each time with a new id.
func (w *world) startAtEngine(s step) {
	to := s.options["to"]
	m := w.newMoney(s.subject, "ann", to, parseCents(s.options["amount"]))
	m.orders, m.mayDebit["ann"] = 1, true
	it := w.newItem(s.subject, "order", m)
	for _, attempt := range []string{"first", "second"} {
		id := startID("channel", s.subject, attempt)
		variables := object{
			"transactionId": id, "clientCorrelationId": s.subject, "tenantId": green, "payeeTenantId": tenantOf(to),
			"payer": w.channelParty("ann"), "payee": w.channelParty(to), "amount": usd(m.amount),
		}
		w.owners[id] = m
		if w.hub.post(channel, "/v2/process-instances", object{"processDefinitionId": "own-payment-transfer", "variables": variables}).ok() {
			it.id = cmp.Or(it.id, id)
		}
	}
}

func (w *world) payStartAgain(failed *item, _ step) {
	name := failed.name + ".again"
	if w.hub.act("/transfers/"+failed.id+"/pay-again", object{}); w.item(name) == nil {
		w.newItem(name, "started", failed.money).id = startID("again", failed.id)
	}
}

// sweep pays the shop, whose flow then starts a payment. That one is an item too, so the rail and the operators act on it.
func (w *world) sweep(s step) {
	from, onward := s.options["from"], s.options["onward"]
	if w.hasExchange() { // The judge expects an exchange only for a money whose payee has a wallet.
		onward = "bob"
	}
	m := w.newMoney(s.subject, from, "shop", parseCents(s.options["amount"]))
	m.mayDebit[from], m.mayDebit["shop"], m.mayCredit[onward] = true, true, true
	payer, metadata := w.party(from), object{"onward": w.phones[onward]}
	if isWallet(from) {
		payer["institution"] = w.rail.id
	}
	if !isWallet(onward) {
		metadata["institution"] = green
	}
	it := w.newItem(s.subject, "order", m)
	body := object{"from": payer, "to": w.party("shop"), "amount": m.amount, "currency": "USD", "metadata": metadata}
	it.order = &order{caller: green, path: "/v1/payments", key: s.subject, body: body, era: w.era}
	w.submit(it)
	if it.id != "" {
		w.newItem(s.subject+".sweep", "started", m).id = startID("payment", it.id, "sweep")
	}
}

// passedOn returns what a holder has paid by started payments, once the rail has reversed the money. The reversal charges it all the same.
func (w *world) passedOn(m *money, holder string) (sum cents) {
	for _, p := range w.paymentsOf(m) {
		if m.reversed && p.Links.StartedBy != "" {
			sum -= min(p.postings()[holder], 0)
		}
	}
	return sum
}

// startedInExcess returns what the rail has paid beyond the amounts of a holder's started payouts. Their payer is charged for that.
func (w *world) startedInExcess(m *money, holder string) (sum cents) {
	for _, row := range filter(w.rail.movements, func(row *movement) bool { return w.moneyOf(row) == m && row.reported < 0 }) {
		if p := w.bookingOf(row); p != nil && p.Links.StartedBy != "" && p.Legs[0].Account == holder {
			sum += max(row.reported-row.amount, 0)
		}
	}
	return sum
}

// judgeStarts checks that a flow has started one payment at most, within what it has reserved.
func (w *world) judgeStarts() {
	seen := map[string]bool{}
	for _, p := range filter(w.payments, func(p *payment) bool { return p.Links.StartedBy != "" && p.Grant == "" }) {
		repeatsFailure := func(failed *payment) bool { return p.ID == startID("again", failed.ID) }
		if seen[p.Links.StartedBy] && !slices.ContainsFunc(w.payments, repeatsFailure) {
			w.fail(once, "one start has made two payments", w.owners[p.ID], "%s", p.ID)
		}
		seen[p.Links.StartedBy] = true
		if debit := -p.postings()["shop"]; debit > sweptAmount+sweepFees {
			w.fail(authority, "a started payment has debited more than it has reserved", w.owners[p.ID], "%s has debited %s", p.ID, debit)
		}
	}
}
