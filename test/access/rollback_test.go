//go:build integration || slow

package access

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// deployAll deploys files together as a hub. It does not wait, so that two deployments can have one timestamp.
func (h *hub) deployAll(files ...sdk.Resource) error {
	_, err := h.dial(sdk.WithToken(h.idp.Token("hub"))).Deploy(h.t.Context(), files...)
	return err
}

// processFile runs some activities in a row. Each has ID in place of its id.
func processFile(id string, activities ...string) sdk.Resource {
	body := `<startEvent id="n0"/>`
	for i, activity := range activities {
		body += strings.Replace(activity, "ID", fmt.Sprintf(`id="n%d"`, i+1), 1)
		body += fmt.Sprintf(`<sequenceFlow id="f%d" sourceRef="n%[1]d" targetRef="n%d"/>`, i, i+1)
	}
	return sdk.Resource{Name: id + ".bpmn", Content: fmt.Appendf(nil, `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" `+
		`xmlns:z="http://camunda.org/schema/zeebe/1.0" targetNamespace="t"><process id=%q isExecutable="true">%s</process></definitions>`,
		id, body)}
}

func calls(process, binding string) string {
	return fmt.Sprintf(`<callActivity ID><extensionElements><z:calledElement processId=%q bindingType=%q/></extensionElements>`+
		`</callActivity>`, process, binding)
}

// decides stores a decision's result in a variable. binding is the attributes that choose the decision.
func decides(variable, binding string) string {
	return fmt.Sprintf(`<businessRuleTask ID><extensionElements><z:calledDecision %s resultVariable=%q/></extensionElements>`+
		`</businessRuleTask>`, binding, variable)
}

// decisionFile has the version tag "live".
func decisionFile(id, result string) sdk.Resource {
	return sdk.Resource{Name: id + ".dmn", Content: fmt.Appendf(nil, `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" `+
		`xmlns:z="http://camunda.org/schema/zeebe/1.0" id="%s-file" name="D" namespace="t"><decision id=%[1]q name="D"><extensionElements>`+
		`<z:versionTag value="live"/></extensionElements><literalExpression><text>%q</text></literalExpression></decision></definitions>`,
		id, result)}
}

// rollBack returns what the command prints before its approval, and what its approver sees.
func (h *hub) rollBack(args ...string) (printed, preview string) {
	h.t.Helper()
	time.Sleep(2 * time.Second) // for the operations store
	deployer := []string{"PAYHUB_TOKEN=" + h.idp.Token("dan", "deployer", "viewer")}
	args = append([]string{"flow", "rollback"}, args...)
	printed, _ = h.command(deployer, args...)
	preview, _ = h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token("approver")}, "action", "show", h.held(printed))
	h.approve(h.held(printed))
	if out, code := h.command(deployer, args...); code != 0 {
		h.t.Fatal(out)
	}
	time.Sleep(2 * time.Second)
	return printed, preview
}

// wantResults runs the latest version of a process, and compares some of its variables.
func (h *hub) wantResults(process string, want map[string]string) {
	h.t.Helper()
	start := fmt.Sprintf(`{"processDefinitionId":%q,"awaitCompletion":true}`, process)
	got := h.want(http.StatusOK, h.as("worker", "POST /v2/process-instances", start))
	for name, value := range want {
		if got.field("variables", name) != value {
			h.t.Errorf("%s is not %q: %s", name, value, got.body)
		}
	}
}

func TestARollbackIsWholeAndNamesWhatItLeaves(t *testing.T) {
	const review = `<task ID/><userTask id="review"><extensionElements><z:userTask/>` +
		`<z:formDefinition formId="review" bindingType="deployment"/></extensionElements></userTask>`
	release := func(name string) []sdk.Resource {
		return []sdk.Resource{
			processFile("inner", decides("fee", `decisionId="fee" bindingType="deployment"`), decides("limit", `decisionId="limit"`)),
			processFile("outer", calls("inner", "deployment"), calls("shared", "latest"), review, decides("same", `decisionId="same"`),
				decides("tagged", `decisionId="tagged" bindingType="versionTag" versionTag="live"`)),
			processFile("shared", decides("deep", `decisionId="deep" bindingType="deployment"`)),
			processFile("unrelated", decides("other", `decisionId="other"`)),
			{Name: "my.form", Content: fmt.Appendf(nil, `{"id":"review","components":[{"type":"text","text":"%s form"}]}`, name)},
			decisionFile("fee", name), decisionFile("limit", name), decisionFile("tagged", name), decisionFile("deep", name),
			decisionFile("other", name), decisionFile("same", "always"),
		}
	}
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		for _, name := range []string{"first", "second", "third"} {
			h.must(h.deployAll(release(name)...))
		}
		printed, preview := h.rollBack("outer")
		h.wantResults("outer", map[string]string{"fee": "second", "limit": "third", "tagged": "third", "deep": "third"})
		for reader, text := range map[string]string{"the deployer": printed, "the approver": preview} {
			for _, id := range []string{"limit", "tagged", "deep"} {
				if !strings.Contains(text, "the decision "+id+" is NOT ROLLED BACK: version 3 stays in force, in place of version 2") {
					t.Errorf("%s is not warned of %s:\n%s", reader, id, text)
				}
			}
			if strings.Count(text, "NOT ROLLED BACK") != 3 {
				t.Errorf("%s is warned of an unchanged or unused model:\n%s", reader, text)
			}
		}
		latest := h.as("viewer", "GET /api/v1/definitions?processDefinitionId=outer&latest=true", "").values("processDefinitionKey")[0]
		plan := h.want(http.StatusOK, h.as("viewer", "GET /api/v1/definitions/"+latest+"/rollback", ""))
		names := slices.Sorted(slices.Values(plan.values("name")))
		if !strings.Contains(plan.body, "second form") || strings.Join(names, " ") != "fee.dmn inner.bpmn outer.bpmn review.form" {
			t.Errorf("the new version has %s", plan.body)
		}
	})
}

func TestARollbackRebindsADecisionThatIsAlreadyTheLatest(t *testing.T) {
	for name, decision := range map[string]string{"by its id": `fee`, "by an expression": `="fee"`} {
		t.Run(name, func(t *testing.T) {
			hubtest.Test(t, func(t *testing.T) {
				h := start(t, newProvider(t), "--operations.fourEyes", "refund")
				flow := processFile("priced", decides("fee", `decisionId='`+decision+`' bindingType="deployment"`))
				h.must(h.deployAll(flow, decisionFile("fee", "first")))
				h.must(h.deployAll(flow, decisionFile("fee", "second")))
				h.must(h.deployAll(decisionFile("fee", "first")))
				h.rollBack("priced")
				h.wantResults("priced", map[string]string{"fee": "first"})
			})
		})
	}
}

func TestNoClientDeploysANewRuleThatIsProvenWrong(t *testing.T) {
	const (
		misspelt = `<scriptTask ID><extensionElements><z:script expression="=prepared.payee.acount" resultVariable="x"/>` +
			`</extensionElements></scriptTask>`
		cause = "prepared.payee.acount is always null"
	)
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		faulty := processFile("faulty", misspelt, calls(contract.PaymentBetweenAccounts, "latest"))
		if err := h.deployAll(faulty); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("DeployResource: %v", err)
		}
		old := &gatewaypb.DeployProcessRequest{Processes: []*gatewaypb.ProcessRequestObject{{Name: faulty.Name, Definition: faulty.Content}}}
		if _, err := h.dial(sdk.WithToken(h.idp.Token("hub"))).Gateway().DeployProcess(t.Context(), old); err == nil ||
			!strings.Contains(err.Error(), cause) {
			t.Errorf("DeployProcess: %v", err)
		}

		// Only its callee shows that this is a payment's flow, so it can be deployed alone.
		wrapper := processFile("wrapper", misspelt, calls("pays", "latest"))
		callee := processFile("pays", calls(contract.PaymentPayout, "latest"))
		if err := h.deployAll(wrapper, callee); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("with its callee: %v", err)
		}
		h.must(h.deployAll(wrapper))
		time.Sleep(2 * time.Second)
		if err := h.deployAll(wrapper, callee); err != nil {
			t.Errorf("a model that is already deployed: %v", err)
		}
	})
}
