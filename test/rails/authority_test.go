//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const (
	ownFlow = "flows: {payment-transfer: own}"
	blocked = "27700000666"
	partner = "27700000001"
)

func sampleFlow(name string) string { return "testdata/flows/" + name + ".bpmn" }

// flowOf writes a process that runs some nodes in a row, and ends at any error. Each node has the placeholder ID.
func flowOf(t *testing.T, id string, nodes ...string) (path string) {
	body := `<startEvent id="n0"/><subProcess id="on" triggeredByEvent="true">` +
		`<startEvent id="error"><errorEventDefinition/></startEvent></subProcess>`
	for i, node := range nodes {
		body += strings.Replace(node, "ID", fmt.Sprintf(`id="n%d"`, i+1), 1)
		body += fmt.Sprintf(`<sequenceFlow id="f%d" sourceRef="n%[1]d" targetRef="n%d"/>`, i, i+1)
	}
	return writeModel(t, id+".bpmn", fmt.Sprintf(`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="t" `+
		`xmlns:z="http://camunda.org/schema/zeebe/1.0"><process id=%q isExecutable="true">%s</process></definitions>`, id, body))
}

func moneyTask(step, request string) string {
	if request != "" {
		request = `<z:ioMapping><z:input source='=` + request + `' target="request"/></z:ioMapping>`
	}
	return `<serviceTask ID><extensionElements><z:taskDefinition type="payhub.payment.` + step + `"/>` + request +
		`</extensionElements></serviceTask>`
}

// repeated makes a task a multi-instance one.
func repeated(times int, task string) string {
	loop := `<multiInstanceLoopCharacteristics isSequential="true"><extensionElements>` +
		`<z:loopCharacteristics inputCollection="=for i in 1..%d return i"/></extensionElements></multiInstanceLoopCharacteristics></serviceTask>`
	return strings.Replace(task, "</serviceTask>", fmt.Sprintf(loop, times), 1)
}

func splitTo(tenant, phone string) string {
	return moneyTask("split", fmt.Sprintf(`{amount: 1, tenant: %q, party: {partyIdType: "MSISDN", partyIdentifier: %q}}`, tenant, phone))
}

var (
	prepareTask  = moneyTask("prepare", "")
	transferTask = moneyTask("transfer", "")
	reviewTask   = `<userTask ID><extensionElements><z:userTask/></extensionElements></userTask>`
	checksCall   = `<callActivity ID><extensionElements><z:calledElement processId="payment-checks"/></extensionElements></callActivity>`
)

func openCustomer(h *hub, tenant, account, phone string) {
	h.run("account", "open", account, "--tenant", tenant, "--holder", account, "--currency", "USD",
		"--alias", "MSISDN:"+phone, "--reason", "r")
}

func cancelPayment(h *hub, id string) {
	time.Sleep(2 * time.Second) // The operations store catches up.
	var listed struct{ ProcessInstanceKey string }
	h.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(h.t, &listed)
	h.run("instance", "cancel", listed.ProcessInstanceKey, "--reason", "fraud")
}

func payTen(h *hub) string { return outcome(h, h.Begin(h.nextID(), dev.TransferBody("10", "USD"))) }

func TestScreeningSeesEveryCreditedCustomer(t *testing.T) {
	const isBlocked = `payment.payee.partyIdentifier = "` + blocked + `" or payment.payeeAccount = "blocked"`
	hooks := map[string]string{
		"decision": table(t, "screen", isBlocked, "true", "false", "true"),
		"process": flowOf(t, "screen", `<scriptTask ID><extensionElements>`+
			`<z:script expression='=not(`+isBlocked+`)' resultVariable="allowed"/></extensionElements></scriptTask>`),
	}
	late := func(split string) string { return flowOf(t, "own", prepareTask, checksCall, split, transferTask) }
	many := repeated(30, moneyTask("split", `{amount: 0.1, account: "partner", id: "s" + string(loopCounter)}`))
	cases := []struct{ name, flow, want string }{
		{"a split before the hooks", sampleFlow("split-to-blocked-party"), "ABORTED PAYEE_REJECTED"},
		{"a split after the hooks", late(splitTo("bluebank", blocked)), "ABORTED PAYEE_REJECTED"},
		{"a split to an account", late(moneyTask("split", `{amount: 1, account: "blocked"}`)), "ABORTED PAYEE_REJECTED"},
		{"a split at a further tenant", late(splitTo("greenbank", blocked)), "ABORTED SCREENING_REJECTED"},
		{"an allowed split after the hooks", late(splitTo("bluebank", partner)), "COMMITTED"},
		{"thirty allowed splits", late(many), "COMMITTED"},
		{"hooks before the lookup", flowOf(t, "own", checksCall, transferTask), "COMMITTED"},
	}
	for kind, hook := range hooks {
		t.Run(kind, func(t *testing.T) {
			hubtest.Test(t, func(t *testing.T) {
				bound := "hooks: {payee: {screening: {" + kind + ": screen}}}"
				h := startDev(t, "--hub.tenants", fmt.Sprintf("[{id: greenbank, %s, %s}, {id: bluebank, %[2]s}]", ownFlow, bound))
				openCustomer(h, "greenbank", "blocked", blocked)
				openCustomer(h, "bluebank", "blocked", blocked)
				openCustomer(h, "bluebank", "partner", partner)
				deploy(h, hook)
				for _, c := range cases {
					deploy(h, c.flow)
					if got := payTen(h); got != c.want {
						t.Errorf("%s: %s, want %s", c.name, got, c.want)
					}
				}
				h.CheckBooks()
			})
		})
	}
}

func TestANameThatIsFoundAfterTheHooksIsScreened(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", hooks: {payer: {screening: {decision: screen}}}, " + ownFlow})
		deploy(h, table(t, "screen", "payment.payeeName", `"Ben Blue"`, "false", "true"))
		deploy(h, flowOf(t, "own", checksCall, transferTask))
		if got := payTen(h); got != "ABORTED SCREENING_REJECTED" {
			t.Errorf("the payment is %s", got)
		}
	})
}

// review completes the next user task.
func review(h *hub, variables string) (status int) {
	var tasks struct {
		Items []struct{ UserTaskKey string }
	}
	time.Sleep(2 * time.Second) // the search lags behind the last completion
	testkit.Eventually(h.t, "there is a review", func() bool {
		h.Ask(http.MethodPost, "/v2/user-tasks/search", `{"filter":{"state":"CREATED"}}`, asJSON).JSON(h.t, &tasks)
		return len(tasks.Items) > 0
	})
	return h.Ask(http.MethodPost, "/v2/user-tasks/"+tasks.Items[0].UserTaskKey+"/completion", `{"variables":`+variables+`}`, asJSON).Status
}

func TestTheLastReviewDecides(t *testing.T) {
	for _, c := range []struct{ name, second, verdict, want string }{
		{"a split is allowed", splitTo("bluebank", partner), `{"allowed":true}`, "COMMITTED"},
		{"a split is rejected", splitTo("bluebank", partner), `{"allowed":false}`, "ABORTED SCREENING_REJECTED"},
		{"a split gets no verdict", splitTo("bluebank", partner), `{}`, "ABORTED HOOK_FAILED"},
		{"a second run of the hooks rejects", checksCall, `{"allowed":false}`, "ABORTED SCREENING_REJECTED"},
	} {
		t.Run(c.name, func(t *testing.T) {
			hubtest.Test(t, func(t *testing.T) {
				h := start(t, setup{tenant: ", hooks: {payer: {screening: {process: review}}}, " + ownFlow})
				openCustomer(h, "bluebank", "partner", partner)
				deploy(h, flowOf(t, "review", reviewTask))
				deploy(h, flowOf(t, "own", prepareTask, checksCall, c.second, transferTask))
				id := h.Begin(h.nextID(), dev.TransferBody("10", "USD"))
				review(h, `{"allowed":true}`)
				if status := review(h, `{"allowed":true,"payment":{}}`); status < 400 {
					t.Fatalf("a reviewer can change the payment: %d", status)
				}
				h.expectBooks("green-1 1000.00")
				review(h, c.verdict)
				if got := outcome(h, id); got != c.want {
					t.Errorf("the payment is %s, want %s", got, c.want)
				}
			})
		})
	}
}

func TestAMistakenLegIsRejected(t *testing.T) {
	const invalid = "ABORTED INVALID_LEG"
	withFees := func(fees ...string) string { return flowOf(t, "own", append(fees, transferTask)...) }
	cases := []struct{ name, flow, want string }{
		{"two equal fees", sampleFlow("two-equal-fees"), invalid},
		{"a fee for each item", withFees(repeated(2, moneyTask("fee", `{amount: 1}`))), invalid},
		{"two equal fees with ids", withFees(moneyTask("fee", `{amount: 1}`), moneyTask("fee", `{amount: 1, id: "levy"}`)), "COMMITTED"},
		{"a fee of 25 %", withFees(moneyTask("fee", `{amount: 2.50}`)), "COMMITTED"},
		{"a fee above 25 %", withFees(moneyTask("fee", `{amount: 2.51}`)), invalid},
		{"a fee that is fifteen times the amount", sampleFlow("fee-percent-slip"), invalid},
		{"a null bearer", sampleFlow("fee-null-bearer"), atIncident},
	}
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", " + ownFlow})
		for _, c := range cases {
			deploy(h, c.flow)
			if got := outcomeWithStaff(h, h.Begin(h.nextID(), dev.TransferBody("10", "USD"))); got != c.want {
				t.Errorf("%s: %s, want %s", c.name, got, c.want)
			}
		}
	})
}

func TestATenantBoundsItsFees(t *testing.T) {
	withFee := func(fee string) string { return flowOf(t, "own", moneyTask("fee", "{amount: "+fee+"}"), transferTask) }
	cases := []struct{ name, flow, amount, want string }{
		{"a slip", sampleFlow("fee-percent-slip"), "10", "ABORTED INVALID_LEG"},
		{"at the share", withFee("10"), "100", "COMMITTED"},
		{"above the share", withFee("10.01"), "100", "ABORTED INVALID_LEG"},
		{"at the flat bound", withFee("3"), "2", "COMMITTED"},
		{"above the flat bound", withFee("3.01"), "2", "ABORTED INVALID_LEG"},
	}
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: `, fees: {maxPercent: 10, maxFlat: {USD: "3"}}, ` + ownFlow})
		for _, c := range cases {
			deploy(h, c.flow)
			if got := outcome(h, h.Begin(h.nextID(), dev.TransferBody(c.amount, "USD"))); got != c.want {
				t.Errorf("%s: %s, want %s", c.name, got, c.want)
			}
		}
	})
}

func TestAScheduledPaymentIsRefunded(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t, "--hub.tenants", fmt.Sprintf("[{id: greenbank, %s}, {id: bluebank, %[1]s}]", ownFlow))
		deploy(h, sampleFlow("scheduled"))
		due := time.Now().Add(2 * time.Second).UTC().Format(time.RFC3339)
		id := h.Begin(h.nextID(), `{"customData":[{"key":"executeAt","value":"`+due+`"}],`+dev.TransferBody("10", "USD")[1:])
		h.await(id, "COMMITTED")
		h.accepted(h.Ask(http.MethodPost, "/channel/transfer/"+id+"/refund", "{}", asJSON, "Platform-TenantId: bluebank", "X-CorrelationID: r"))
		h.expectBooks("green-1 1000.00")
	})
}

func TestAFaultyTableAmongANodesOwnFlowsFailsOnlyItsPayments(t *testing.T) {
	folder := filepath.Dir(table(t, "screen", "payment.amount.amount", "> 5", "false", "true"))
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", hooks: {payer: {screening: {decision: screen}}}", args: []string{"--flows", folder}})
		if got := payTen(h); got != "ABORTED HOOK_FAILED" {
			t.Errorf("the payment is %s", got)
		}
	})
}

func TestAnAmountThatIsComparedAsAStringLetsNoPaymentThrough(t *testing.T) {
	const amount = "payment.amount.amount"
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", hooks: {payer: {screening: {decision: screen}}}"})
		for _, test := range []string{`> "5"`, `>= "1000"`, `["5".."99"]`} {
			if _, _, errs := tryDeploy(h, table(t, "screen", amount, test, "false", "true")); !strings.Contains(errs, "compared as a string") {
				t.Errorf("the deployment of %s: %q", test, errs)
			}
		}
		for _, c := range []struct{ condition, want string }{
			{`if payment.tenantId = "greenbank" then ` + amount + ` > "5" else false`, "ABORTED HOOK_FAILED"},
			{amount + ` <= "0"`, "COMMITTED"},
			{`payment.payee.partyIdentifier >= "28"`, "COMMITTED"},
		} {
			deploy(h, table(t, "screen", c.condition, "true", "false", "true"))
			if got := payTen(h); got != c.want {
				t.Errorf("%s: %s, want %s", c.condition, got, c.want)
			}
		}
	})
}
