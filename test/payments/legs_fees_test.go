//go:build integration || slow

package payments_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// process draws flow nodes in a row. more is further XML for the process.
func process(id, more string, nodes ...string) sdk.Resource {
	xml, before := `<startEvent id="start"/>`, "start"
	for _, node := range append(nodes, `<endEvent id="end"/>`) {
		nodeID := strings.Split(node, `"`)[1]
		xml += fmt.Sprintf(`%s<sequenceFlow id="to_%s" sourceRef=%q targetRef=%[2]q/>`, node, nodeID, before)
		before = nodeID
	}
	return sdk.Resource{Name: id + ".bpmn", Content: fmt.Appendf(nil, `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" `+
		`xmlns:z="http://camunda.org/schema/zeebe/1.0" targetNamespace="t"><process id=%q isExecutable="true">%s%s</process></definitions>`,
		id, xml, more)}
}

// step is a money task, with a request unless that is empty.
func step(name, request string) string {
	if request != "" {
		request = fmt.Sprintf(`<z:ioMapping><z:input source='=%s' target="request"/></z:ioMapping>`, request)
	}
	return fmt.Sprintf(`<serviceTask id=%q><extensionElements><z:taskDefinition type="payhub.payment.%[1]s"/>`+
		`%s</extensionElements></serviceTask>`,
		name, request)
}

const (
	onRejection = `<subProcess id="on" triggeredByEvent="true"><startEvent id="rejected"><errorEventDefinition/></startEvent></subProcess>`
	checks      = `<callActivity id="checks"><extensionElements><z:calledElement processId="payment-checks"/>` +
		`</extensionElements></callActivity>`
)

func script(variable, expression string) string {
	return fmt.Sprintf(`<scriptTask id="set_%s"><extensionElements><z:script expression='=%s' resultVariable=%[1]q/>`+
		`</extensionElements></scriptTask>`,
		variable, expression)
}

func (h hookHub) deployModels(models ...sdk.Resource) {
	h.t.Helper()
	if _, err := h.client.Deploy(h.t.Context(), models...); err != nil {
		h.t.Fatal(err)
	}
}

func TestHooksAddFeesAsLegs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startLegs(t, "fees: {accounts: {USD: fees}}, hooks: {payer: {fees: {process: tariff}}}",
			"fees: {accounts: {USD: income}, rounding: down}, hooks: {payee: {fees: {process: commission}}}")
		openAccount(t, h.Process, "fees", dev.PayerBank, "USD")
		openAccount(t, h.Process, "income", dev.PayeeBank, "USD")
		h.deployModels(
			process("tariff", "", script("fee", "number(payment.amount.amount) * 0.015"), script("allowed", `payment.payeeName = "Ben Blue"`),
				script("feeBearer", `if payment.amount.amount = "20" then "PAYEE" else null`)),
			process("commission", "", script("fee", "number(payment.amount.amount) * 0.015"), script("allowed", `payment.amount.amount != "30"`)))
		for amount, want := range map[string]string{
			"10.50": "COMMITTED, payer 10.66 done, payee 10.35 done, tariff 0.16 done, payeetariff 0.15 done",
			"20":    "COMMITTED, payer 20.00 done, payee 19.40 done, tariff 0.30 done, payeetariff 0.30 done",
			"30":    "ABORTED PAYEE_REJECTED, payer 30.00 idle, payee 30.00 idle",
		} {
			if got := legsOf(t, h.Process, h.Begin(amount, dev.TransferBody(amount, "USD"))); got != want {
				t.Errorf("%s USD: the payment is %s, want %s", amount, got, want)
			}
		}
		expectMoney(t, h.Process, "green 969.34 (held 0.00), blue 29.75")

		// A flow that forgets the hooks moves nothing, and needs no entry in hooks.flows once it calls them.
		h.bind("flows: {payment-transfer: own}, hooks: {payer: {screening: {process: screen}}}", "")
		h.deployModels(process("screen", "", script("allowed", "true")), process("own", onRejection, step("transfer", "")))
		time.Sleep(2 * time.Second) // the bindings are reloaded
		if got := legsOf(t, h.Process, h.Begin("skipped", dev.TransferBody("1", "USD"))); !strings.HasPrefix(got, "ABORTED HOOK_FAILED") {
			t.Errorf("without its hooks the payment is %s", got)
		}
		h.deployModels(process("own", onRejection, step("prepare", ""), checks, step("transfer", "")))
		if got := legsOf(t, h.Process, h.Begin("checked", dev.TransferBody("10.50", "USD"))); got != paidLegs {
			t.Errorf("with its hooks the payment is %s", got)
		}
	})
}

func TestAFlowDecidesOnlyWhetherAndWhen(t *testing.T) {
	prepare, reserve, deliver, book, release := step("prepare", ""), step("reserve",
		""), step("deliver", ""), step("book", ""), step("release", "")
	const idle = ", payer 10.50 idle, payee 10.50 idle"
	cases := []struct {
		name, want string
		nodes      []string
	}{
		{"no reserve", "ABORTED NOT_ADMITTED" + idle, []string{prepare, deliver, book}},
		{"no deliver", "ABORTED NOT_ADMITTED" + idle, []string{prepare, reserve, book}},
		{"no book", paidLegs, []string{prepare, reserve, deliver}},
		{"no prepare", paidLegs, []string{reserve, deliver, book}},
		{"an end after reserve", "ABORTED MINE" + idle, []string{prepare, reserve, script("errorCode", `"MINE"`)}},
		{"a release before deliver", "ABORTED NOT_ADMITTED" + idle, []string{prepare, reserve, release, deliver, book}},
		{"a release after deliver", paidLegs, []string{prepare, reserve, deliver, release, book}},
		{"a fee after reserve", "ABORTED INVALID_LEG" + idle, []string{prepare, reserve, step("fee", `{amount: 1}`), deliver, book}},
		{"a misspelt field waits at an incident", "RECEIVED" + idle, []string{step("fee", `{amount: 1, barer: "PAYEE"}`), prepare}},
		{
			"a fee and a split", "COMMITTED, payer 10.61 done, payee 8.50 done, fee 0.11 done, split 2.00 done",
			[]string{
				step("fee", `{amount: number(amount.amount) / 100}`),
				step("split", `{amount: 2, party: {partyIdType: "ACCOUNT_ID", partyIdentifier: "partner"}}`), prepare, reserve, deliver, book,
			},
		},
	}
	hubtest.Test(t, func(t *testing.T) {
		h := startLegs(t, "flows: {payment-transfer: own}, fees: {accounts: {USD: fees}}", "")
		openAccount(t, h.Process, "fees", dev.PayerBank, "USD")
		openAccount(t, h.Process, "partner", dev.PayeeBank, "USD")
		for _, c := range cases {
			h.deployModels(process("own", onRejection, c.nodes...))
			if got := legsOf(t, h.Process, h.Begin(c.name, dev.TransferBody("10.50", "USD"))); got != c.want {
				t.Errorf("%s: the payment is %s, want %s", c.name, got, c.want)
			}
		}
		expectMoney(t, h.Process, "green 957.89 (held 0.00), blue 40.00")

		// A released money job would move money outside the legs.
		h.deployModels(process("own", "", prepare, reserve, job("credit", "credit", creditOf(`transactionId + ":extra"`, "amount"))))
		id := h.Begin("mixed", dev.TransferBody("10.50", "USD"))
		h.Await(id, func(shown dev.Transfer) bool { return shown.Code() == "IN_DOUBT" })
		h.cancel(id)
		if got := legsOf(t, h.Process, id); got != "ABORTED CANCELLED"+idle {
			t.Errorf("with a released job the payment is %s", got)
		}
		expectMoney(t, h.Process, "green 957.89 (held 0.00), blue 40.00")
	})
}
