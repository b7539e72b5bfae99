//go:build integration || slow

package access

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

// deploy deploys a model as a hub, and waits for the operations store.
func (h *hub) deploy(name, content string) {
	h.t.Helper()
	_, err := h.dial(sdk.WithToken(h.idp.Token("hub"))).Deploy(h.t.Context(), sdk.Resource{Name: name, Content: []byte(content)})
	h.must(err)
	time.Sleep(2 * time.Second)
}

// deployLocalTransfer deploys a flow without legs, which pays the party that its variables name.
func (h *hub) deployLocalTransfer() {
	h.t.Helper()
	h.deploy("local-transfer.bpmn", string(retiredflows.BPMN(retiredflows.LocalTransfer)))
}

// caller is a process that calls another.
func caller(id, called, startEvent string) string {
	return fmt.Sprintf(`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" id="d" targetNamespace="t">
<message id="m" name="go-%[1]s"/><signal id="g" name="go-%[1]s"/>
<process id="%[1]s" isExecutable="true"><startEvent id="s">%[3]s</startEvent><sequenceFlow id="f" sourceRef="s" targetRef="c"/>
<callActivity id="c"><extensionElements><zeebe:calledElement processId="%[2]s"/></extensionElements></callActivity>
</process></definitions>`, id, called, startEvent)
}

func TestEvenAChannelCannotStartAWrapperOfAPaymentFlow(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReviewed(t)
		h.deploy("a.bpmn", caller("wrapper", contract.PaymentBetweenAccounts, ""))
		h.deploy("b.bpmn", caller("outer", "wrapper", ""))
		h.deploy("c.bpmn", caller("dynamic", "=flow", ""))
		h.deploy("d.bpmn", caller("by-message", "wrapper", `<messageEventDefinition messageRef="m"/>`))
		h.deploy("e.bpmn", caller("by-signal", contract.PaymentBetweenAccounts, `<signalEventDefinition signalRef="g"/>`))
		h.deploy("f.bpmn", strings.NewReplacer("letter", "own-hold", "=kind", contract.JobHold).Replace(model))
		key := h.as("viewer", "GET /api/v1/definitions?processDefinitionId=wrapper", "").values("processDefinitionKey")[0]
		for body, path := range map[string]string{
			`{"processDefinitionId":"wrapper"}`:            "process-instances",
			`{"processDefinitionKey":"` + key + `"}`:       "process-instances",
			`{"processDefinitionId":"outer"}`:              "process-instances",
			`{"processDefinitionId":"dynamic"}`:            "process-instances",
			`{"processDefinitionId":"own-hold"}`:           "process-instances",
			`{"name":"go-by-message"}`:                     "messages/publication",
			`{"name":"go-by-message","correlationKey":""}`: "messages/correlation",
			`{"signalName":"go-by-signal"}`:                "signals/broadcast",
		} {
			if got := h.as("channel", "POST /v2/"+path, body); got.status != http.StatusForbidden ||
				!strings.Contains(got.body, "can move money") {
				t.Errorf("%s: %d %s", body, got.status, got.body)
			}
		}
		forged := sdk.Once{
			OnceKey: sdk.OnceKey{Key: "a"}, BodyHash: []byte{1}, ProcessID: contract.PaymentBetweenAccounts,
			Journal: &sdk.Journal{Name: "terms", Variables: map[string]string{"tenantId": "greenbank"}},
		}
		if _, _, err := h.dial(sdk.WithToken(h.idp.Token("worker"))).CreateOnce(t.Context(), forged); err == nil ||
			!strings.Contains(err.Error(), "in its jobTypes") {
			t.Errorf("a start with terms of its own: %v", err)
		}

		// A harmless process starts, even before the store has it.
		_, err := h.dial(sdk.WithToken(h.idp.Token("hub"))).Deploy(t.Context(),
			sdk.Resource{Name: "g.bpmn", Content: []byte(caller("harmless", "receipt", ""))})
		h.must(err)
		h.want(http.StatusOK, h.as("worker", "POST /v2/process-instances", `{"processDefinitionId":"harmless"}`))
		h.want(http.StatusOK, h.as("worker", "POST /v2/messages/publication", `{"name":"other","correlationKey":"k"}`))
	})
}

// taggedPayment is a copy of the built-in payment flow with a version tag.
func taggedPayment(t *testing.T, tag string) string {
	flow, _ := flows.Find(contract.PaymentBetweenAccounts)
	text := strings.ReplaceAll(string(flow.BPMN()), `"`+flow.ProcessID+`"`, `"mine"`)
	process := strings.Index(text, `process id="mine"`)
	if process < 0 {
		t.Fatal("the flow has no process element")
	}
	end := process + strings.Index(text[process:], ">") + 1
	const extension = `<extensionElements xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL">` +
		`<zeebe:versionTag value="%s"/></extensionElements>`
	return text[:end] + fmt.Sprintf(extension, tag) + text[end:]
}

func TestABindingIsPinnedAndAFlowIsRolledBackWithAnApproval(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "payhub.yaml")
		bind := func(flow string) {
			if err := os.WriteFile(file, []byte("hub: {tenants: [{id: greenbank, flows: {payment-transfer: "+flow+"}}, bluebank, redbank]}"),
				0o600); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
		}
		bind("mine")
		h := startWith(t, newProvider(t), "--config", file, "--operations.fourEyes", "refund")
		for _, tag := range []string{"spring", "summer", "autumn"} {
			h.deploy("mine.bpmn", taggedPayment(t, tag))
		}
		runs := func(binding, want string) {
			t.Helper()
			bind(binding)
			_, instance := h.pay(time.Now().Format(time.RFC3339)) // bind has advanced the clock, so the key is new
			if got := h.as("operator", "GET /v2/process-instances/"+instance, "").field("processDefinitionVersion"); got != want {
				t.Errorf("%s runs version %s, want %s", binding, got, want)
			}
		}
		runs("mine", "3")
		runs("mine@1", "1")
		runs("mine@summer", "2")
		deployer := []string{"PAYHUB_TOKEN=" + h.idp.Token("dan", "deployer", "viewer")}
		for _, missing := range []string{"mine@9", "mine@winter"} {
			bind(missing)
			got := h.as("green-client", "POST /channel/transfer", transferBody, "Platform-TenantId",
				"greenbank", "X-CorrelationID", missing, "X-PayeeDFSP-ID", "bluebank")
			if out, _ := h.command(deployer, "doctor", "--accept", "bindings"); got.status == http.StatusOK ||
				!strings.Contains(out, "findings to fix") {
				t.Errorf("%s: %d %s; doctor: %s", missing, got.status, got.body, out)
			}
			if found := h.as("viewer", "GET /api/v1/doctor", "").body; !strings.Contains(found,
				strings.Replace(missing, "@", " has no version or tag ", 1)) {
				t.Errorf("the findings: %s", found)
			}
		}

		held, _ := h.command(deployer, "flow", "rollback", "mine")
		shown, _ := h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token("approver")}, "action", "show", h.held(held))
		for _, want := range []string{"process mine changes version 3", `- versionTag value="autumn"`, `+ versionTag value="summer"`} {
			if !strings.Contains(shown, want) {
				t.Errorf("the approver does not see %q:\n%s", want, shown)
			}
		}
		h.approve(h.held(held))
		if out, code := h.command(deployer, "flow", "rollback", "mine"); code != 0 {
			t.Fatal(out)
		}
		runs("mine", "4")
		runs("mine@summer", "2")
		out, _ := h.command(deployer, "flow", "versions", "mine")
		versions, _, _ := strings.Cut(out, "\n\n") // Their outcomes follow.
		if lines := strings.Split(versions, "\n"); len(lines) != 5 || strings.Join(strings.Fields(lines[1])[:3], " ") != "mine 4 summer" {
			t.Errorf("the versions:\n%s", out)
		}
	})
}

func TestAKeyOfAnUnknownTenantIsRejectedAndReported(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		key, _ := h.command(nil, "apikey", "create", "shop", "--tenant", "grenbank", "--file", h.keyFile())
		time.Sleep(2 * time.Second)
		got := h.send(http.DefaultClient, h.HTTP, "GET /api/v1/transfers", "", "Authorization", "Bearer "+key)
		if found := h.as("viewer", "GET /api/v1/doctor", "").body; got.status != http.StatusUnauthorized || !strings.Contains(found, "grenbank") {
			t.Errorf("%d %s; the findings: %s", got.status, got.body, found)
		}
	})
}
