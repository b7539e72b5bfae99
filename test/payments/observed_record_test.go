//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

// customHub is a hub whose local-transfer has an additional task.
type customHub struct {
	*dev.Process
	t       *testing.T
	gateway gatewaypb.GatewayClient
}

const customJob = "custom-task"

// harmlessCustomJob are the flags of a hub whose paying tenant has declared that the custom task moves no money.
var harmlessCustomJob = []string{"--hub.tenants", "[{id: greenbank, jobs: [{type: " + customJob + ", step: none}]}, bluebank]"}

// startCustom starts a hub and puts a custom task in front of an element of local-transfer. A BPMN error at the task ends the flow, and
// so does the variable stop.
func startCustom(t *testing.T, before string, args ...string) customHub {
	t.Helper()
	p := dev.StartWithoutLegs(t, "", args...)
	h := customHub{p, t, gatewaypb.NewGatewayClient(p.Dial())}
	h.insert(before)
	return h
}

// The variants of the custom task: a job, a job that is declared as the payee's credit, and a wait without a job.
const (
	plainTask = `<bpmn:serviceTask id="custom"><bpmn:extensionElements><zeebe:taskDefinition type="` + customJob + `"/>
</bpmn:extensionElements></bpmn:serviceTask>`
	payoutTask = `<bpmn:serviceTask id="custom"><bpmn:extensionElements><zeebe:taskDefinition type="` + customJob + `"/>
<zeebe:ioMapping><zeebe:output source="=result" target="credit"/></zeebe:ioMapping></bpmn:extensionElements></bpmn:serviceTask>`
	waitTask = `<bpmn:userTask id="custom"><bpmn:extensionElements><zeebe:userTask/></bpmn:extensionElements></bpmn:userTask>`
)

func (h customHub) insert(before string) {
	h.t.Helper()
	h.insertTask(before, plainTask)
}

func (h customHub) insertTask(before, task string) {
	h.t.Helper()
	model := strings.ReplaceAll(string(retiredflows.BPMN(retiredflows.LocalTransfer)), `targetRef="`+before+`"`, `targetRef="custom"`)
	model = strings.Replace(model, "</bpmn:process>", task+`
<bpmn:boundaryEvent id="custom_error" attachedToRef="custom"><bpmn:errorEventDefinition/></bpmn:boundaryEvent>
<bpmn:exclusiveGateway id="custom_ok" default="c3"/><bpmn:endEvent id="custom_end"/>
<bpmn:sequenceFlow id="c1" sourceRef="custom" targetRef="custom_ok"/>
<bpmn:sequenceFlow id="c2" sourceRef="custom_error" targetRef="custom_end"/>
<bpmn:sequenceFlow id="c3" sourceRef="custom_ok" targetRef="`+before+`"/>
<bpmn:sequenceFlow id="c4" sourceRef="custom_ok" targetRef="custom_end"><bpmn:conditionExpression>=stop = true</bpmn:conditionExpression></bpmn:sequenceFlow>
</bpmn:process>`, 1)
	h.deploy(model)
}

func (h customHub) deploy(model string) {
	h.t.Helper()
	_, err := h.gateway.DeployResource(h.t.Context(), &gatewaypb.DeployResourceRequest{Resources: []*gatewaypb.Resource{{Name: "custom.bpmn", Content: []byte(model)}}})
	h.must(err)
}

func (h customHub) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

// pay starts a payment of 10.00 and waits until it is at the custom task.
func (h customHub) pay(callerID string) (string, *gatewaypb.ActivatedJob) {
	h.t.Helper()
	id := h.Begin(callerID, dev.TransferBody("10.00", "USD"))
	return id, h.take()
}

func (h customHub) take() *gatewaypb.ActivatedJob {
	h.t.Helper()
	stream, err := h.gateway.ActivateJobs(h.t.Context(), &gatewaypb.ActivateJobsRequest{Type: customJob, Timeout: 3_600_000, MaxJobsToActivate: 1, RequestTimeout: 25_000})
	h.must(err)
	got, err := stream.Recv()
	h.must(err)
	return got.Jobs[0]
}

func (h customHub) complete(job *gatewaypb.ActivatedJob, variables string) {
	h.t.Helper()
	_, err := h.gateway.CompleteJob(h.t.Context(), &gatewaypb.CompleteJobRequest{JobKey: job.Key, Variables: variables})
	h.must(err)
}

func (h customHub) cancel(job *gatewaypb.ActivatedJob) {
	h.t.Helper()
	_, err := h.gateway.CancelProcessInstance(h.t.Context(), &gatewaypb.CancelProcessInstanceRequest{ProcessInstanceKey: job.ProcessInstanceKey})
	h.must(err)
}

// cancelPayment cancels the flow of a payment, wherever it waits.
func (h customHub) cancelPayment(id string) {
	h.t.Helper()
	found, err := enginepb.NewEngineClient(h.Dial()).Lookup(h.t.Context(), &enginepb.LookupRequest{
		By: &enginepb.LookupRequest_IdempotencyKey{IdempotencyKey: &enginepb.IdempotencyKey{TenantId: dev.PayerBank, Api: "transfer", Key: id}},
	})
	h.must(err)
	h.cancel(&gatewaypb.ActivatedJob{ProcessInstanceKey: found.ProcessInstanceKey})
}

// expectListed waits until the operations API has the payment in a state.
func expectListed(t *testing.T, p *dev.Process, id, state string) {
	t.Helper()
	testkit.Succeeds(t, "the payment is listed as "+state, func() error {
		var list struct {
			Items []struct{ TransactionID, State string }
		}
		p.Ask(http.MethodGet, "/api/v1/transfers?reference="+id, "").JSON(t, &list)
		for _, row := range list.Items {
			if row.TransactionID == id && row.State == state {
				return nil
			}
		}
		return fmt.Errorf("the list has %+v", list.Items)
	})
}

func TestAFlowThatEndsBeforeAnyMoneyJobIsAborted(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "hold_money", harmlessCustomJob...)
		for code, end := range map[string]func(*gatewaypb.ActivatedJob){
			"SANCTIONED": func(job *gatewaypb.ActivatedJob) {
				_, err := h.gateway.ThrowError(t.Context(), &gatewaypb.ThrowErrorRequest{JobKey: job.Key, ErrorCode: "SANCTIONED", ErrorMessage: "no: SANCTIONED"})
				h.must(err)
			},
			"OVER_LIMIT": func(job *gatewaypb.ActivatedJob) {
				h.complete(job, `{"stop":true,"errorCode":"OVER_LIMIT","errorMessage":"no: OVER_LIMIT"}`)
			},
			"REJECTED_BY_FLOW": func(job *gatewaypb.ActivatedJob) { h.complete(job, `{"stop":true}`) },
			"CANCELLED":        h.cancel,
		} {
			id, job := h.pay(code)
			end(job)
			got, _ := h.AwaitEnd(id)
			if got.TransferState != "ABORTED" || got.Code() != code {
				t.Fatalf("%s: the payment is %s %+v", code, got.TransferState, got.ErrorInformation)
			}
			if own := code == "SANCTIONED" || code == "OVER_LIMIT"; own != (got.ErrorInformation.ErrorDescription == "no: "+code) {
				t.Errorf("%s: the description is %q", code, got.ErrorInformation.ErrorDescription)
			}
			expectListed(t, h.Process, id, "ABORTED")
		}
		expectMoney(t, h.Process, money(0))
	})
}

func TestTermsAndResultsCannotBeOverwritten(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "hold_money")
		id, job := h.pay("terms")
		const amount = `{"amount":{"amount":"500.00","currency":"USD"}}`
		for _, variables := range []string{amount, `{"credit":{"outcome":"done"},"book":{"outcome":"done"}}`, `{"payeeLookup":{"outcome":"done","account":"blue-2"}}`} {
			_, err := h.gateway.SetVariables(t.Context(), &gatewaypb.SetVariablesRequest{ElementInstanceKey: job.ProcessInstanceKey, Variables: variables})
			if status.Code(err) != codes.InvalidArgument {
				t.Errorf("SetVariables %s: %v", variables, err)
			}
			a := act(t, h.Process, fmt.Sprintf("instances/%d/variables", job.ProcessInstanceKey), `{"reason":"a typo","variables":`+variables+`}`, "grace")
			if a.State != "FAILED" || !strings.Contains(a.Result.Items[0].Detail, "protected") {
				t.Errorf("an operator sets %s: %+v", variables, a)
			}
		}
		if a := act(t, h.Process, fmt.Sprintf("instances/%d/variables", job.ProcessInstanceKey), `{"reason":"checked","variables":{"risk":1}}`, "grace"); a.State != "DONE" {
			t.Errorf("an operator sets a variable of the custom task: %+v", a)
		}
		if got := h.Show(id); got.TransferState != "RECEIVED" {
			t.Errorf("the payment is %s", got.TransferState)
		}
		h.complete(job, amount)
		if end, _ := h.AwaitEnd(id); end.TransferState != "COMMITTED" {
			t.Errorf("the payment is %s", end.TransferState)
		}
		expectMoney(t, h.Process, money(1000))
	})
}

// These variables mark a refund and an incoming transfer among instances without a journal.
func TestVariablesDoNotHideAPaymentFromListsAndReconciliation(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "hold_money")
		for _, name := range []string{"originalTransactionId", "incomingTransferId"} {
			id, job := h.pay(name)
			h.complete(job, fmt.Sprintf(`{%q:"invoice-7"}`, name))
			h.AwaitEnd(id)
		}
		if r := h.ExpectReconciled(dev.PayerBank, ""); r.Result.Payments != 2 {
			t.Errorf("%d payments were compared", r.Result.Payments)
		}
	})
}

func TestAPaymentWhoseCallbackCannotStartDoesNotStart(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.StartWithoutLegs(t, "")
		gateway, caller := gatewaypb.NewGatewayClient(p.Dial()), hubtest.NewServer(t, http.NotFoundHandler())
		var versions struct {
			Items []struct {
				Key int64 `json:"processDefinitionKey,string"`
			}
		}
		testkit.Eventually(t, "the flow is listed", func() bool {
			p.Ask(http.MethodGet, "/api/v1/definitions?processDefinitionId="+flows.CallbackDelivery, "").JSON(t, &versions)
			return len(versions.Items) > 0
		})
		if _, err := gateway.DeleteResource(t.Context(), &gatewaypb.DeleteResourceRequest{ResourceKey: versions.Items[0].Key}); err != nil {
			t.Fatal(err)
		}
		p.ExpectInstances("", func() {
			if a := p.Post("called back", dev.TransferBody("10.00", "USD"), "X-CallbackURL: "+caller.URL); a.Status < http.StatusInternalServerError {
				t.Errorf("the response is %d %s", a.Status, a.Body)
			}
		})
	})
}

func TestOneStatusBetweenCreditAndBooking(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "book_hold")
		id, job := h.pay("healthy")
		if got := h.Show(id); got.TransferState != "RESERVED" || got.ErrorInformation != nil {
			t.Errorf("a healthy payment is %s %+v", got.TransferState, got.ErrorInformation)
		}
		expectListed(t, h.Process, id, "RESERVED")

		_, err := h.gateway.FailJob(t.Context(), &gatewaypb.FailJobRequest{JobKey: job.Key})
		h.must(err)
		if got := h.Show(id); got.Code() != "IN_DOUBT" {
			t.Errorf("with an incident it is %s %+v", got.TransferState, got.ErrorInformation)
		}
		expectListed(t, h.Process, id, "IN_DOUBT")

		act(t, h.Process, "transfers/"+id+"/retry", `{"reason":"fixed"}`, "grace")
		expectListed(t, h.Process, id, "RESERVED")
		h.complete(job, "")
		expectListed(t, h.Process, id, "COMMITTED")
		expectMoney(t, h.Process, money(1000))
	})
}
