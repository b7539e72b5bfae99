//go:build integration || slow

package histories

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// With the option charges, a payee at greenbank pays a fee, the partner gets a split of what the shop and Cat are paid, or both. The
// amounts are odd, so that their shares must be rounded.
const (
	payeeFee    cents = 35
	splitAmount cents = 1_55
)

// With the option exchange, the rail pays wages and other payouts in euros, which the tenant buys through two position accounts. The
// world counts everything in dollars.
const (
	eurosPerDollar = 2
	soldDollars    = "position-usd"
	boughtEuros    = "position-eur"
)

// firstTariff is the payer's fee until a step changes it.
const firstTariff cents = 2_00

func (w *world) hasPayeeFee() bool { return strings.Contains(w.settings.options["charges"], "fee") }

func (w *world) hasExchange() bool { return w.settings.options["exchange"] != "" }

func inDollars(amount cents, currency string) cents {
	if currency == "EUR" {
		return amount / eurosPerDollar
	}
	return amount
}

func currencyOf(account string) string {
	if account == boughtEuros {
		return "EUR"
	}
	return "USD"
}

// ownFlows returns the tenant's flows by their purpose. Each has one money task before the built-in flow.
func (w *world) ownFlows() map[string]string {
	flows := map[string]string{}
	if strings.Contains(w.settings.options["charges"], "split") {
		const split = `{amount: if list contains([%q, %q, %q], payee.partyIdentifier) then %s else 0, account: %q, tenant: %q}`
		request := fmt.Sprintf(split, "shop", firstPhones["shop"], firstPhones["cat"], splitAmount, partner, green)
		flows["payment-transfer"] = ownFlow("payment-transfer", "split", request, "payment-between-accounts")
		flows["incoming-payment"] = ownFlow("incoming-payment", "split", request, "payment-incoming")
		flows["rail-collection"] = ownFlow("rail-collection", "split", request, "payment-collection")
	}
	if w.hasExchange() {
		const exchange = `{amount: number(amount.amount) * %d, currency: "EUR", sourceAccount: %q, targetAccount: %q}`
		flows["payout"] = ownFlow("payout", "exchange", fmt.Sprintf(exchange, eurosPerDollar, soldDollars, boughtEuros), "payment-payout")
	}
	w.addSweeps(flows)
	w.addWaits(flows)
	w.addGrantedStarts(flows)
	return flows
}

func ownFlow(purpose, task, request, builtIn string) string {
	const flow = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="histories"><process id="own-%s" isExecutable="true"><startEvent id="start"/>
<serviceTask id="add"><extensionElements><z:taskDefinition type="payhub.payment.%s"/>
<z:ioMapping><z:input source='=%s' target="request"/></z:ioMapping></extensionElements></serviceTask>
<callActivity id="pay"><extensionElements><z:calledElement processId="%s"/></extensionElements></callActivity>
<sequenceFlow id="first" sourceRef="start" targetRef="add"/><sequenceFlow id="second" sourceRef="add" targetRef="pay"/>
<subProcess id="on" triggeredByEvent="true"><startEvent id="error"><errorEventDefinition/></startEvent></subProcess>
</process></definitions>`
	return fmt.Sprintf(flow, purpose, task, request, builtIn)
}

// addCharges adds the hooks and flows to greenbank's settings.
func (w *world) addCharges(tenant object) {
	hooks, flows := object{"payer": object{"fees": object{"decision": "tariff"}, "feeAccount": feeAccount}}, object{}
	fees := object{"maxFlat": object{"USD": "5.00"}} // The flat fees are large beside the smallest payments.
	if tenant["fees"] = fees; w.hasPayeeFee() {
		hooks["payee"] = object{"fees": object{"decision": "commission", "refunds": true}}
		fees["accounts"] = object{"USD": feeAccount}
	}
	for purpose := range w.ownFlows() {
		flows[purpose] = "own-" + purpose
	}
	if w.hasExchange() {
		tenant["checks"] = object{"exchangeRates": []object{{"from": "USD", "to": "EUR", "min": "1", "max": "3"}}}
	}
	tenant["hooks"], tenant["flows"] = hooks, flows
}

func (w *world) deployCharges() {
	w.hub.setFee("tariff", firstTariff)
	if w.hasPayeeFee() {
		w.hub.setFee("commission", payeeFee)
	}
	flows := w.ownFlows()
	for _, purpose := range slices.Sorted(maps.Keys(flows)) {
		w.hub.deploy(purpose+".bpmn", flows[purpose])
	}
}
