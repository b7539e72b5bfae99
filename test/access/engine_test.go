//go:build integration || slow

package access

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

const model = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" id="d" targetNamespace="t">
<process id="letter" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="t"/>
<serviceTask id="t"><extensionElements><zeebe:taskDefinition type="=kind"/></extensionElements></serviceTask></process></definitions>`

var actionID = regexp.MustCompile(`payhub action approve ([\w-]+)`)

// held returns the action that a command waits for.
func (h *hub) held(text string) string {
	h.t.Helper()
	found := actionID.FindStringSubmatch(text)
	if found == nil {
		h.t.Fatalf("the command was not held: %s", text)
	}
	return found[1]
}

func (h *hub) approve(id string) {
	h.t.Helper()
	h.want(http.StatusOK, h.as("approver", "POST /api/v1/actions/"+id+"/approve", `{"reason":"checked"}`))
}

func TestAnApprovalCoversOneCommandOfOneUser(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		h.deployLocalTransfer()
		h.deploy("letter.bpmn", strings.Replace(model, "=kind", "mail", 1))
		const request = "POST /v2/process-instances"
		h.want(http.StatusForbidden, h.as("operator", request, `{"processDefinitionId":"local-transfer"}`))
		body := `{"processDefinitionId":"letter","variables":{"amount":{"amount":"900.00","currency":"USD"}}}`
		instances := func() int {
			time.Sleep(2 * time.Second)
			return strings.Count(h.as("viewer", "GET /api/v1/instances?processDefinitionId=letter", "").body, `"processDefinitionId"`)
		}
		id := h.held(h.want(http.StatusConflict, h.as("operator", request, body)).body)
		if again := h.held(h.as("operator", request, body).body); again != id || instances() != 0 {
			t.Fatalf("a repeat waits for %s, not for %s, or an instance has started", again, id)
		}
		if waiting := h.as("approver", "GET /api/v1/actions?state=WAITING", "").body; !strings.Contains(waiting, id) || !strings.Contains(waiting, "900.00") {
			t.Fatalf("the approver sees %s", waiting)
		}
		h.want(http.StatusConflict, h.send(http.DefaultClient, h.HTTP, "POST /api/v1/actions/"+id+"/approve", `{"reason":"mine"}`,
			"Authorization", "Bearer "+h.idp.Token("operator", "approver")))
		h.want(http.StatusForbidden, h.as("operator", "POST /v2/messages/publication", `{"name":"operator-approval","correlationKey":"`+id+`"}`))
		h.approve(id)
		h.held(h.as("operator", request, strings.Replace(body, "900", "9000", 1)).body)
		h.held(h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", "Bearer "+h.idp.Token("eve", "operator")).body)
		h.want(http.StatusOK, h.as("operator", request, body))
		second := h.held(h.as("operator", request, body).body)
		h.approve(second)
		if second == id || instances() != 1 {
			t.Errorf("one approval started %d instances", instances())
		}
	})
}

func TestEveryEngineCommandOfAUserNeedsAnApproval(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		h.deploy("p.bpmn", strings.NewReplacer("letter", "p", "=kind", "mail").Replace(model))
		for request, body := range map[string]string{
			"POST /v2/process-instances/1/cancellation": `{}`, "POST /v2/incidents/1/resolution": `{}`, "POST /v2/resources/1/deletion": `{}`,
			"POST /v2/process-instances/1/modification":                 `{"terminateInstructions":[{"elementInstanceKey":"1"}]}`,
			"POST /v2/process-instances/1/migration":                    `{"targetProcessDefinitionKey":"1","mappingInstructions":[{"sourceElementId":"a","targetElementId":"b"}]}`,
			"PUT /v2/element-instances/1/variables":                     `{"variables":{"a":1}}`,
			"POST /v2/element-instances/ad-hoc-activities/1/activation": `{"elements":[{"elementId":"a"}]}`,
			"POST /v2/jobs/1/completion":                                `{}`, "POST /v2/jobs/1/failure": `{}`, "POST /v2/jobs/1/error": `{"errorCode":"e"}`,
			"PATCH /v2/jobs/1":              `{"changeset":{"retries":1}}`,
			"POST /v2/messages/publication": `{"name":"m","correlationKey":"k"}`, "POST /v2/messages/correlation": `{"name":"m","correlationKey":"k"}`,
			"POST /v2/signals/broadcast": `{"signalName":"s"}`, "POST /v2/conditionals/evaluation": `{"variables":{"a":1}}`,
			"POST /v2/process-instances": `{"processDefinitionId":"p","awaitCompletion":true}`,
		} {
			got := h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", "Bearer "+h.idp.Token("ada", "operator", "deployer", "mail-worker"))
			// The user's program role covers jobs of its own types directly, and no others.
			if isJob := strings.Contains(request, "/jobs/"); isJob && got.status == http.StatusNotFound {
				got = h.as("operator", request, body)
			}
			if !actionID.MatchString(got.body) {
				t.Errorf("%s: %d %s", request, got.status, got.body)
			}
		}
		deployer := h.dial(sdk.WithToken(h.idp.Token("deployer")))
		deploy := func(content string) string {
			_, err := deployer.Deploy(t.Context(), sdk.Resource{Name: "letter.bpmn", Content: []byte(content)})
			return status.Convert(err).Message()
		}
		h.approve(h.held(deploy(model)))
		h.held(deploy(model + " "))
		if failure := deploy(model); failure != "" {
			t.Error(failure)
		}
	})
}

func TestWorkerIsLimitedToItsJobTypes(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		ctx, all := t.Context(), h.dial(sdk.WithToken(h.idp.Token("app", "worker", "deployer")))
		mail := h.dial(sdk.WithToken(h.idp.Token("mail-worker"))).Gateway()
		_, err := all.Deploy(ctx, sdk.Resource{Name: "letter.bpmn", Content: []byte(model)})
		h.must(err)
		activate := func(client gatewaypb.GatewayClient, kind string) (int64, error) {
			_, err := h.dial(sdk.WithToken(h.idp.Token("hub"))).Create(ctx, "letter", map[string]string{"kind": kind})
			h.must(err)
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			stream, err := client.ActivateJobs(ctx, &gatewaypb.ActivateJobsRequest{Type: kind, Worker: "w", Timeout: 60_000, MaxJobsToActivate: 1})
			h.must(err)
			got, err := stream.Recv()
			if err != nil {
				return 0, err
			}
			return got.GetJobs()[0].GetKey(), nil
		}
		if _, err := activate(mail, "print"); status.Code(err) != codes.PermissionDenied {
			t.Errorf("activating another type: %v", err)
		}
		h.want(http.StatusForbidden, h.as("mail-worker", "POST /v2/jobs/activation", `{"type":"print","timeout":1000,"maxJobsToActivate":1}`))
		other, err := activate(all.Gateway(), "print")
		h.must(err)
		own, err := activate(mail, "mail.send")
		h.must(err)
		_, e1 := mail.CompleteJob(ctx, &gatewaypb.CompleteJobRequest{JobKey: other})
		_, e2 := mail.FailJob(ctx, &gatewaypb.FailJobRequest{JobKey: other})
		_, e3 := mail.ThrowError(ctx, &gatewaypb.ThrowErrorRequest{JobKey: other, ErrorCode: "e"})
		_, e4 := mail.UpdateJobRetries(ctx, &gatewaypb.UpdateJobRetriesRequest{JobKey: other, Retries: 1})
		_, e5 := mail.UpdateJobTimeout(ctx, &gatewaypb.UpdateJobTimeoutRequest{JobKey: other, Timeout: 1})
		for i, err := range []error{e1, e2, e3, e4, e5} {
			if status.Code(err) != codes.NotFound {
				t.Errorf("command %d for a job of another type: %v", i+1, err)
			}
		}
		_, err = mail.CompleteJob(ctx, &gatewaypb.CompleteJobRequest{JobKey: own})
		h.must(err)
		_, err = all.Gateway().CompleteJob(ctx, &gatewaypb.CompleteJobRequest{JobKey: other})
		h.must(err)
	})
}

func TestAuditStreamHasAdministrativeActionsAndBoundedDenials(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		h := start(t, newProvider(t), "--exporters", "[{kind: file, dir: "+dir+"}]")
		manage := func(user, request string) response {
			return h.send(http.DefaultClient, h.Management, request, "", "Authorization", "Bearer "+h.idp.Token(user))
		}
		manage("administrator", "POST /actuator/partitions/pauseProcessing") // its record waits for the engine
		time.Sleep(20 * time.Second)
		manage("administrator", "POST /actuator/partitions/resumeProcessing")
		for range 300 {
			h.want(http.StatusUnauthorized, h.send(http.DefaultClient, h.HTTP, "GET /api/v1/timers", ""))
		}
		h.want(http.StatusForbidden, manage("viewer", "DELETE /actuator/backups/1"))
		h.want(http.StatusForbidden, h.as("worker", "POST /v2/messages/publication", `{"name":"payhub-access"}`))
		var stream string
		testkit.Eventually(h.t, "the last denial is exported", func() bool {
			stream = h.exported(dir)
			return strings.Contains(stream, `"who":"worker"`)
		})
		for _, want := range []string{
			`"who":"administrator","via":"token","what":"POST /actuator/partitions/pauseProcessing","remote":"127.0.0.1:\d+","outcome":"completed"`,
			`"who":"viewer","via":"token","what":"DELETE /actuator/backups/1","remote":"127.0.0.1:\d+","outcome":"denied".*"omitted":200`,
		} {
			if !regexp.MustCompile(want).MatchString(stream) {
				t.Errorf("the stream lacks %s", want)
			}
		}
		if n := strings.Count(h.log.String(), "GET /api/v1/timers"); n != 100 {
			t.Errorf("%d of 300 denials were recorded", n)
		}
	})
}

func TestAMigrationThatCannotWorkCostsNoApproval(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		approved := func(send func() string) string {
			h.approve(h.held(send()))
			return send()
		}
		for _, task := range []string{"t", "renamed"} {
			file := filepath.Join(t.TempDir(), "letter.bpmn")
			h.must(os.WriteFile(file, []byte(strings.ReplaceAll(strings.Replace(model, "=kind", "post", 1), `"t"`, `"`+task+`"`)), 0o600))
			approved(func() string {
				out, _ := h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token("deployer")}, "deploy", file)
				return out
			})
		}
		const creation = `{"processDefinitionId":"letter","processDefinitionVersion":1}`
		approved(func() string { return h.as("operator", "POST /v2/process-instances", creation).body })
		time.Sleep(2 * time.Second) // for the operations store
		instance := h.as("viewer", "GET /api/v1/instances?processDefinitionId=letter", "").values("processInstanceKey")[0]
		target := h.as("viewer", "GET /api/v1/definitions?processDefinitionId=letter&latest=true", "").values("processDefinitionKey")[0]
		migrate := func(to string) string {
			plan := `{"targetProcessDefinitionKey":"` + target + `","mappingInstructions":[{"sourceElementId":"t","targetElementId":"` + to + `"}]}`
			return h.as("operator", "POST /v2/process-instances/"+instance+"/migration", plan).body
		}
		if got := migrate("s"); actionID.MatchString(got) || !strings.Contains(got, "different type") {
			t.Errorf("a task that is mapped to an event: %s", got)
		}
		h.held(migrate("renamed"))

		// The engine does not show an instance to a deployer, so the command reads the store.
		out, _ := h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token("dan", "deployer", "viewer")}, "instance", "show", instance)
		if !strings.Contains(out, "ACTIVE") {
			t.Errorf("instance show prints %q", out)
		}
	})
}
