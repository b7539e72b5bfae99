//go:build integration || slow

package rails

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// feeProcess leaves its errors to its caller.
var feeProcess = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="t"><process id="fee" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="add"/>` +
	strings.Replace(moneyTask("fee", "{amount: 1}"), "ID", `id="add"`, 1) + `</process></definitions>`

// screening writes the decision screen, whose only output is false where a condition holds.
func screening(t *testing.T, output, condition string) (path string) {
	model, err := os.ReadFile(table(t, "screen", condition, "true", "false", "true"))
	if err != nil {
		t.Fatal(err)
	}
	return writeModel(t, "screen.dmn", strings.Replace(string(model), `name="allowed"`, fmt.Sprintf("name=%q", output), 1))
}

func TestMistakesInFlowsAndHooksMoveNoMoney(t *testing.T) {
	const invalid, rejected = "ABORTED INVALID_LEG", "ABORTED SCREENING_REJECTED"
	with := func(nodes ...string) string {
		return flowOf(t, "own", append(nodes, prepareTask, checksCall, transferTask)...)
	}
	callFee := strings.Replace(checksCall, "payment-checks", "fee", 1)
	nullInstitution := `{amount: 1, party: {partyIdType: "MSISDN", partyIdentifier: "` + dev.Payee + `", fspId: null}}`
	blocklist := screening(t, "allowed", `payment.payeeAccount = "blocked"`)
	cases := []struct{ name, flow, table, want string }{
		{"a plain fee", with(callFee), blocklist, "COMMITTED"},
		{"a null bearer", sampleFlow("fee-null-bearer"), blocklist, atIncident},
		{"a null for the default", with(moneyTask("fee", `{amount: 1, account: if false then "a" else null}`)), blocklist, byStaff + invalid},
		{"a null in a party", with(moneyTask("split", nullInstitution)), blocklist, byStaff + invalid},
		{"a fee task that is reached twice", with(callFee, callFee), blocklist, invalid},
		{"a fee for a blocked customer", with(moneyTask("fee", `{amount: 1, account: "blocked"}`)), blocklist, rejected},
		{"an output with the opposite meaning", with(), screening(t, "blocked", "false"), "ABORTED HOOK_FAILED"},
		{"a blocked number with a plus sign", with(), screening(t, "allowed", `payment.payee.partyIdentifier = "`+dev.Payee+`"`), rejected},
	}
	body := strings.Replace(dev.TransferBody("10", "USD"), dev.Payee, "+"+dev.Payee, 1)
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", hooks: {payer: {screening: {decision: screen}}}, " + ownFlow})
		openCustomer(h, "greenbank", "blocked", blocked)
		deploy(h, writeModel(t, "fee.bpmn", feeProcess))
		for _, c := range cases {
			deploy(h, c.flow)
			deploy(h, c.table)
			if got := outcomeWithStaff(h, h.Begin(h.nextID(), body)); got != c.want {
				t.Errorf("%s: %s, want %s", c.name, got, c.want)
			}
		}
	})
}

func TestATableInTheProcessOfAStrictHookIsStrict(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", hooks: {payer: {screening: {process: hook}}}"})
		deploy(h, flowOf(t, "hook", `<businessRuleTask ID><extensionElements>`+
			`<z:calledDecision decisionId="screen" resultVariable="allowed"/></extensionElements></businessRuleTask>`))
		for _, c := range []struct{ condition, want string }{
			{`number(payment.amount.amount) > 50`, "COMMITTED"},
			{`payment.payee.phone = "1"`, "RECEIVED"},
			{`payment.amount.amount > "5"`, "RECEIVED"},
		} {
			deploy(h, screening(t, "any", c.condition))
			id := h.Begin(h.nextID(), dev.TransferBody("10", "USD"))
			time.Sleep(2 * time.Second)
			if got := h.Show(id).TransferState; got != c.want {
				t.Errorf("%s: %s, want %s", c.condition, got, c.want)
			}
		}
	})
}

func TestATenantBoundsItsExchangeRates(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: `, checks: {exchangeRates: [{from: USD, to: KES, min: "120", max: "140"}]}, ` + ownFlow})
		for _, c := range []struct{ bought, want string }{
			{`amount: 1300, currency: "KES"`, "ABORTED REJECTED_BY_FLOW"}, // The flow ends after the exchange.
			{`amount: 13000, currency: "KES"`, "ABORTED INVALID_LEG"},
			{`amount: 10 / 130, currency: "KES"`, "ABORTED INVALID_LEG"},
			{`amount: 9, currency: "EUR"`, "ABORTED INVALID_LEG"},
		} {
			deploy(h, flowOf(t, "own", moneyTask("exchange", `{sourceAccount: "a", targetAccount: "b", `+c.bought+"}")))
			if got := payTen(h); got != c.want {
				t.Errorf("%s: %s, want %s", c.bought, got, c.want)
			}
		}
	})
}
