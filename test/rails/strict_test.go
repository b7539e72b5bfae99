//go:build integration || slow

package rails

import (
	"fmt"
	"html"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func writeModel(t *testing.T, name, content string) (path string) {
	path = filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// table writes a decision that returns hit if its input passes the test, and miss otherwise. Its output has the name that a hook needs.
func table(t *testing.T, id, input, test, hit, miss string) (path string) {
	output := "fee"
	if hit == "true" || hit == "false" {
		output = "allowed"
	}
	const rule = `<rule><inputEntry><text>%s</text></inputEntry><outputEntry><text>%s</text></outputEntry></rule>`
	return writeModel(t, id+".dmn", fmt.Sprintf(
		`<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="d-%s" name="d" namespace="n"><decision id=%[1]q name="d">`+
			`<decisionTable hitPolicy="FIRST"><input><inputExpression><text>%s</text></inputExpression></input><output name=%q/>`+
			rule+rule+`</decisionTable></decision></definitions>`,
		id, html.EscapeString(input), output, html.EscapeString(test), hit, "-", miss))
}

func tryDeploy(h *hub, path string) (code int, stdout, stderr string) {
	return h.Command("deploy", path, "--address", h.Addresses.GRPC)
}

func deploy(h *hub, path string) {
	h.t.Helper()
	h.run("deploy", path, "--address", h.Addresses.GRPC)
}

// deployAtEngine makes Zeebe's call, without the checks of the command.
func deployAtEngine(h *hub, path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	client, err := hubtest.Dial(h.Addresses.GRPC)
	if err != nil {
		return err
	}
	defer client.Close()
	_, err = client.Deploy(h.t.Context(), sdk.Resource{Name: filepath.Base(path), Content: content})
	return err
}

// outcome waits for the end of a payment, and returns its state and its code.
func outcome(h *hub, id string) string {
	end, _ := h.AwaitEnd(id)
	return strings.TrimSpace(end.TransferState + " " + end.Code())
}

const atIncident, byStaff = "an incident", "an incident, and then "

// outcomeWithStaff is outcome, where staff let a task with a malformed request fail.
func outcomeWithStaff(h *hub, id string) string {
	time.Sleep(5 * time.Second)
	if h.Show(id).TransferState != "RECEIVED" {
		return outcome(h, id)
	}
	h.awaitOffer("retry")
	if _, isOffered := h.offers()["fail"]; !isOffered {
		return atIncident
	}
	h.takeOffer("fail")
	return byStaff + outcome(h, id)
}

func TestAMistakenTableLetsNoPaymentThrough(t *testing.T) {
	const (
		refused = "refused at deployment"
		failed  = "ABORTED HOOK_FAILED"
		// The sample of a deployment's check does not take this branch.
		hidden = `if payment.tenantId = "greenbank" then %s else null`
	)
	cases := []struct{ name, input, test, want string }{
		{"a text and a number", "payment.amount.amount", "> 5", refused},
		{"a number in a list", "payment.payee.partyIdentifier", "[1, " + dev.Payee + "]", refused},
		{"a misspelt field of a party", "payment.payee.phone", `"1"`, refused},
		{"a misspelt variable", "paymnet.payeeName", `"Ben Blue"`, refused},
		{"a misspelt function", "payment.payeeName", `startsWith(?, "Ben")`, refused},
		{"a misspelt field", "payment.payeename", `"Ben Blue"`, failed},
		{"a text and a number in a branch", fmt.Sprintf(hidden, "payment.amount.amount"), "> 5", failed},
		{"a declared field that is null", "payment.payee.partySubIdOrType", `starts with(?, "x")`, "COMMITTED"},
		{"a correct table", "number(payment.amount.amount)", "> 50", "COMMITTED"},
	}
	for _, hook := range []string{"screening", "fees"} {
		t.Run(hook, func(t *testing.T) {
			hubtest.Test(t, func(t *testing.T) {
				h := start(t, setup{tenant: ", hooks: {payer: {" + hook + ": {decision: check}}}"})
				for _, c := range cases {
					got := refused
					code, _, errs := tryDeploy(h, table(t, "check", c.input, c.test, "false", "true"))
					if code == 0 {
						got = outcome(h, h.Begin(h.nextID(), dev.TransferBody("10", "USD")))
					} else if !strings.Contains(errs, `cannot be a hook of tenant "greenbank"`) {
						got = errs
					}
					if got != c.want {
						t.Errorf("%s with %s: %s, want %s", hook, c.name, got, c.want)
					}
				}
			})
		})
	}
}

func TestAMistakenRouteSendsNothing(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, _ := startRouted(t, ", decision: pick")
		if code, _, errs := tryDeploy(h, table(t, "pick", "amount", `"10"`, `"second"`, "null")); !strings.Contains(errs, "rule 1") {
			t.Errorf("the deployment gives %d %s", code, errs)
		}
		deploy(h, table(t, "pick", "if amount = 10 then payee.phone else payee.fspId", `"1"`, `"second"`, "null"))
		a := h.Post("x", payoutBody("", wallet, "10"))
		if a.Status != http.StatusServiceUnavailable || !strings.Contains(a.Body, "no field 'phone'") {
			t.Errorf("the payout gives %d %s", a.Status, a.Body)
		}
		h.await(h.payRouted("5"), "COMMITTED")
		h.expectSends(1)
	})
}

func TestOtherDecisionsKeepTheRulesOfFEEL(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t)
		file := table(t, "other", "payment.amount.amount", "> 5", `"hit"`, `"miss"`)
		deploy(h, file)
		out := h.run("decision", "evaluate", "other", "--vars", `{"payment":{"amount":{"amount":"9"}}}`, "--address", h.Addresses.GRPC)
		if !strings.Contains(out, "miss") {
			t.Errorf("the decision gives %s", out)
		}
	})
}

func TestAHookCannotReadAnUnknownField(t *testing.T) {
	sets := func(variable, id, field string) string {
		return writeModel(t, id+".bpmn", `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="t"
xmlns:z="http://camunda.org/schema/zeebe/1.0"><process id="`+id+`" isExecutable="true"><startEvent id="s"><extensionElements><z:ioMapping>
<z:output source='=payment.`+field+` != "blue-1"' target="`+variable+`"/>
</z:ioMapping></extensionElements></startEvent></process></definitions>`)
	}
	hook := func(id, field string) string { return sets("allowed", id, field) }
	const tenants = "hub: {tenants: [{id: greenbank, hooks: {payer: {screening: {process: %s}}}}, bluebank]}"
	const cause = "payment.payeeAcount is always null"
	hubtest.Test(t, func(t *testing.T) {
		file := writeModel(t, "payhub.yaml", fmt.Sprintf(tenants, "bound"))
		h := startDev(t, "--config", file)
		if err := deployAtEngine(h, hook("bound", "payeeAcount")); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("the deployment of a bound hook: %v", err)
		}
		deploy(h, hook("bound", "payeeAccount"))
		if code, _, errs := tryDeploy(h, hook("unbound", "payeeAcount")); code == 0 || !strings.Contains(errs, cause) {
			t.Errorf("the deployment of an unbound hook ended with %d: %s", code, errs)
		}
		if err := deployAtEngine(h, hook("unbound", "payeeAcount")); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("Zeebe's call with an unbound hook: %v", err)
		}
		if err := deployAtEngine(h, sets("listed", "unbound", "payeeAcount")); err != nil {
			t.Errorf("a process that only a binding would make a hook is rejected: %v", err)
		}
		testkit.Eventually(t, "the store lists the hook", func() bool {
			code, _, _ := h.Command("flow", "versions", "unbound")
			return code == 0
		})
		if err := os.WriteFile(file, fmt.Appendf(nil, tenants, "unbound"), 0o600); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the binding is rejected", func() bool { return strings.Contains(h.Log(), cause) })
		if got := outcome(h, h.Begin(h.nextID(), dev.TransferBody("10", "USD"))); got != "ABORTED SCREENING_REJECTED" {
			t.Errorf("the blocked payee's payment is %s", got)
		}
	})
}
