//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// callingFlow is a third-party flow that pays between tenants of the hub, by calling local-transfer.
const callingFlow = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" targetNamespace="t">
<process id="calls" isExecutable="true"><startEvent id="s"/><sequenceFlow id="a" sourceRef="s" targetRef="pay"/>
<callActivity id="pay"><extensionElements><zeebe:calledElement processId="local-transfer" propagateAllChildVariables="false"/>
<zeebe:ioMapping><zeebe:output source="=book.outcome" target="paid"/></zeebe:ioMapping></extensionElements></callActivity>
<sequenceFlow id="b" sourceRef="pay" targetRef="e"/><endEvent id="e"/></process></definitions>`

func TestAFlowOfSomebodyElsePaysBetweenTenants(t *testing.T) {
	hubtest.Test(t, testAFlowOfSomebodyElsePaysBetweenTenants)
}

func testAFlowOfSomebodyElsePaysBetweenTenants(t *testing.T) {
	p := dev.StartWithoutLegs(t, "")
	g := gatewaypb.NewGatewayClient(p.Dial())
	if _, err := g.DeployResource(t.Context(), &gatewaypb.DeployResourceRequest{Resources: []*gatewaypb.Resource{{Name: "calls.bpmn", Content: []byte(callingFlow)}}}); err != nil {
		t.Fatal(err)
	}
	ended, err := g.CreateProcessInstanceWithResult(t.Context(), &gatewaypb.CreateProcessInstanceWithResultRequest{
		RequestTimeout: 60_000, FetchVariables: []string{"paid"},
		Request: &gatewaypb.CreateProcessInstanceRequest{BpmnProcessId: "calls", Version: -1, Variables: fmt.Sprintf(
			`{"transactionId":"6f2d0c1e-0000-5000-8000-000000000001","tenantId":"greenbank","payeeTenantId":"bluebank","payer":{"partyIdType":"MSISDN","partyIdentifier":%q},`+
				`"payee":{"partyIdType":"MSISDN","partyIdentifier":%q},"amount":{"amount":"10.50","currency":"USD"}}`, dev.Payer, dev.Payee)},
	})
	if err != nil || ended.Variables != `{"paid":"done"}` {
		t.Fatalf("%v %v", ended, err)
	}
	expectMoney(t, p, money(1050))
	expectListed(t, p, "6f2d0c1e-0000-5000-8000-000000000001", "COMMITTED")
	expectListedPayments(t, p, 1)
}

func expectListedPayments(t *testing.T, p *dev.Process, want int) {
	t.Helper()
	var list struct{ Items []struct{ State string } }
	p.Ask(http.MethodGet, "/api/v1/transfers", "").JSON(t, &list)
	if len(list.Items) != want {
		t.Errorf("the list has %v, want %d payments", list.Items, want)
	}
}

func TestAPaymentWhoseFlowCallsLocalTransferCountsOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.StartWithoutLegs(t, "", "--hub.tenants", "[{id: greenbank, defaultPayee: bluebank, flows: {payment-transfer: calls}}, bluebank]")
		h := customHub{p, t, gatewaypb.NewGatewayClient(p.Dial())}
		h.deploy(strings.NewReplacer(`"false"`, `"true"`, `<zeebe:output source="=book.outcome" target="paid"/>`, "").Replace(callingFlow))
		file, _ := wages(5)
		path := sendBatch(t, p, "wages", file)
		awaitBatch(t, p, path, func(s batchSummary) bool { return s.Status == "COMPLETED" })
		time.Sleep(2 * time.Second)
		expectListedPayments(t, p, 5)
		got := awaitBatch(t, p, path, func(batchSummary) bool { return true })
		if got != (batchSummary{"COMPLETED", 5, 5, 0, 0, 0, "0.15", "0.00"}) {
			t.Errorf("the batch is %+v", got)
		}
		if r := p.ExpectReconciled(dev.PayerBank, ""); r.Result.Payments != 5 {
			t.Errorf("%d payments were compared", r.Result.Payments)
		}
	})
}
