//go:build integration || slow

package payments_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// acted is an action of an operator as the operations API shows it.
type acted struct {
	State  string
	Action struct{ ID, Kind, By string }
	Result struct {
		Items []struct {
			Done   bool
			Detail string
		}
	} `json:"actionResult"`
}

// An operator ends a doubt, at the payment API and with a second person's yes, has the payment given back with one that comes after a
// restart, mends a job and cancels an instance; both ledgers and the list of actions show it.
func TestOperatorsMendPayments(t *testing.T) { hubtest.Test(t, testOperatorsMendPayments) }

func testOperatorsMendPayments(t *testing.T) {
	four := []string{"--operations.fourEyes", "[refund, decide]"}
	p := dev.Start(t, "", four...)
	setFaults(t, p, dev.Fault{Kind: "answer-lost-after-commit", Target: "bluebank/credit", Count: 1}, dev.Fault{Kind: "error-5xx", Target: "bluebank/status", Share: 1})
	id := p.Begin("operators", dev.TransferBody("7.00", "USD"))
	p.Await(id, inDoubtSince(t, p))
	asked := p.Ask(http.MethodPost, "/channel/transaction/"+id+"/resolve", `{"operator":{"operation":"credit","decision":"done","reason":"seen in the books","by":"grace"}}`, "Content-Type: application/json")
	var decision struct{ ActionID string }
	if asked.JSON(t, &decision); asked.Status != http.StatusAccepted {
		t.Fatalf("one person decides at the payment API: %d %s", asked.Status, asked.Body)
	}
	if a := act(t, p, "actions/"+decision.ActionID+"/approve", `{"reason":"I see it too"}`, "ada"); a.State != "DONE" || a.Action.By != "grace" {
		t.Fatalf("the decision: %+v", a)
	}
	if end, _ := p.AwaitEnd(id); end.TransferState != "COMMITTED" {
		t.Fatalf("after the decision: %+v", end)
	}
	expectMoney(t, p, money(700))

	refund := act(t, p, "transfers/"+id+"/refund", `{"reason":"paid twice"}`, "grace")
	if refund.State != "WAITING" {
		t.Fatalf("a refund that needs two people: %+v", refund)
	}
	// What waits keeps the time that it was given, whatever is configured since.
	p = p.Again(syscall.SIGTERM, "--operations.fourEyes", "[refund]", "--operations.approvalTime", "5s")
	expectMoney(t, p, money(700))
	approve := []string{"action", "approve", refund.Action.ID, "--reason", "asked the customer", "--http-address", p.Addresses.HTTP, "-o", "json", "--by"}
	if r := dev.Run(t, nil, append(approve, "grace")...); r.Code != 1 || !strings.Contains(r.Err, "cannot also approve") {
		t.Errorf("who asked says yes too: %+v", r)
	}
	r := dev.Run(t, nil, append(approve, "ada")...)
	if err := json.Unmarshal([]byte(r.Out), &refund); err != nil || r.Code != 0 || refund.State != "DONE" {
		t.Fatalf("the refund: %+v", r)
	}
	expectMoney(t, p, money(0))
	if a := p.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/refund", `{"reason":"again"}`, "Content-Type: application/json"); a.Status != http.StatusConflict {
		t.Errorf("given back twice: %d %s", a.Status, a.Body)
	}

	mendAndCancel(t, p)
	expectActions(t, p, "cancel", "retry", "resolve", "refund", "decide")
}

// act sends an action until the store knows what it is about.
func act(t *testing.T, p *dev.Process, path, body, by string) (a acted) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		got := p.Ask(http.MethodPost, "/api/v1/"+path, body, "Content-Type: application/json", "X-Operator: "+by)
		if got.Status/100 == 2 {
			got.JSON(t, &a)
			return a
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s: %d %s", path, got.Status, got.Body)
		}
	}
}

const work = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" targetNamespace="t">
<process id="mended" isExecutable="true"><startEvent id="s"/><sequenceFlow id="a" sourceRef="s" targetRef="w"/>
<serviceTask id="w"><extensionElements><zeebe:taskDefinition type="mended-work"/></extensionElements></serviceTask>
<sequenceFlow id="b" sourceRef="w" targetRef="e"/><endEvent id="e"/></process></definitions>`

// approveRequested approves the pending action that a command has printed.
func approveRequested(t *testing.T, p *dev.Process, output string) {
	t.Helper()
	var pending acted
	if err := json.Unmarshal([]byte(output), &pending); err != nil || pending.State != "WAITING" {
		t.Fatalf("no action is pending: %s", output)
	}
	act(t, p, "actions/"+pending.Action.ID+"/approve", `{"reason":"checked"}`, "ada")
}

// mendAndCancel has a job fail for good, mends it with a variable, and cancels the instance when the job is there again.
func mendAndCancel(t *testing.T, p *dev.Process) {
	t.Helper()
	g := gatewaypb.NewGatewayClient(p.Dial())
	if _, err := g.DeployResource(t.Context(), &gatewaypb.DeployResourceRequest{Resources: []*gatewaypb.Resource{{Name: "mended.bpmn", Content: []byte(work)}}}); err != nil {
		t.Fatal(err)
	}
	created, err := g.CreateProcessInstance(t.Context(), &gatewaypb.CreateProcessInstanceRequest{BpmnProcessId: "mended", Version: -1})
	if err != nil {
		t.Fatal(err)
	}
	take := func() *gatewaypb.ActivatedJob {
		t.Helper()
		stream, err := g.ActivateJobs(t.Context(), &gatewaypb.ActivateJobsRequest{Type: "mended-work", Timeout: 60_000, MaxJobsToActivate: 1, RequestTimeout: 25_000})
		if err != nil {
			t.Fatal(err)
		}
		got, err := stream.Recv()
		if err != nil || len(got.Jobs) != 1 {
			t.Fatalf("no job: %v", err)
		}
		return got.Jobs[0]
	}
	// fail has the job fail for good, and gives its incident once that is listed, alone.
	incident := ""
	fail := func(job int64) string {
		t.Helper()
		if _, err := g.FailJob(t.Context(), &gatewaypb.FailJobRequest{JobKey: job, Retries: 0, ErrorMessage: "the mended variable is missing"}); err != nil {
			t.Fatal(err)
		}
		var open struct {
			Items []struct{ IncidentKey string }
		}
		for deadline := time.Now().Add(30 * time.Second); len(open.Items) != 1 || open.Items[0].IncidentKey == incident; time.Sleep(50 * time.Millisecond) {
			p.Ask(http.MethodGet, "/api/v1/incidents?state=OPEN&processDefinitionId=mended", "").JSON(t, &open)
			if time.Now().After(deadline) {
				t.Fatal("the incident is not listed")
			}
		}
		incident = open.Items[0].IncidentKey
		return incident
	}
	r := dev.Run(t, nil, "incident", "resolve", fail(take().Key), "--reason", "it is here now",
		"--vars", `{"mended":true}`, "--http-address", p.Addresses.HTTP, "-o", "json")
	approveRequested(t, p, r.Out)
	job := take()
	if !strings.Contains(job.Variables, `"mended":true`) || job.Retries != 3 {
		t.Errorf("the job comes again with %s and %d retries", job.Variables, job.Retries)
	}
	fail(job.Key)
	all := []string{"incident", "resolve-all", "--process", "mended", "--http-address", p.Addresses.HTTP}
	if r := dev.Run(t, nil, append(all, "--dry-run")...); r.Code != 0 || !strings.Contains(r.Out, "this touches 1") {
		t.Errorf("incident resolve-all --dry-run: %+v", r)
	}
	if r := dev.Run(t, nil, append(all, "--reason", "the outage is over")...); r.Code != 0 || !strings.Contains(r.Out, "DONE") {
		t.Errorf("incident resolve-all: %+v", r)
	}
	take()
	expired := act(t, p, fmt.Sprintf("instances/%d/variables", created.ProcessInstanceKey), `{"reason":"nobody agrees","variables":{"a":1}}`, "grace")
	for deadline := time.Now().Add(60 * time.Second); expired.State != "EXPIRED"; time.Sleep(50 * time.Millisecond) {
		p.Ask(http.MethodGet, "/api/v1/actions/"+expired.Action.ID, "").JSON(t, &expired)
		if time.Now().After(deadline) {
			t.Fatalf("an action that nobody agrees to does not end: %+v", expired)
		}
	}
	r = dev.Run(t, nil, "instance", "cancel", fmt.Sprint(created.ProcessInstanceKey), "--reason", "a test", "--http-address", p.Addresses.HTTP)
	if r.Code != 0 || !strings.Contains(r.Out, "the flow is cancelled") {
		t.Errorf("instance cancel: %+v", r)
	}
}

// expectActions waits until the list of actions has these kinds, the newest first.
func expectActions(t *testing.T, p *dev.Process, kinds ...string) {
	t.Helper()
	var got []string
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		var list struct{ Items []acted }
		p.Ask(http.MethodGet, "/api/v1/actions?state=DONE", "").JSON(t, &list)
		got = nil
		for _, a := range list.Items {
			got = append(got, a.Action.Kind)
		}
		if strings.Join(got, " ") == strings.Join(kinds, " ") {
			return
		}
	}
	t.Errorf("the actions that are listed: %v, expected %v", got, kinds)
}
