package payments_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestFeesAndLimitsExample(t *testing.T) { hubtest.Test(t, testFeesAndLimitsExample) }

func feesExampleFile(t *testing.T, name string) *gatewaypb.Resource {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("..", "..", "examples", "fees-and-limits", name))
	if err != nil {
		t.Fatal(err)
	}
	return &gatewaypb.Resource{Name: name, Content: content}
}

func testFeesAndLimitsExample(t *testing.T) {
	file := func(name string) *gatewaypb.Resource { return feesExampleFile(t, name) }
	p := dev.Start(t, "")
	g := gatewaypb.NewGatewayClient(p.Dial())
	resources := []*gatewaypb.Resource{file("fees-and-limits.dmn"), file("payment-with-fee.bpmn")}
	if _, err := g.DeployResource(t.Context(), &gatewaypb.DeployResourceRequest{Resources: resources}); err != nil {
		t.Fatal(err)
	}
	moved := 0
	for _, c := range []struct {
		tier, amount string
		cents        int // the amount and the fee
	}{
		{"basic", "5.00", 500},
		{"basic", "6.00", 625},
		{"basic", "50.00", 5075},
		{"basic", "33.00", 3350},
		{"basic", "100.01", 0},
		{"premium", "100.01", 10026},
		{"premium", "5000.01", 0},
		{"unknown", "1.00", 0},
	} {
		order := strings.NewReplacer("order-1", c.tier+c.amount, "basic", c.tier, "50.00", c.amount).Replace(string(file("order.json").Content))
		_, err := g.CreateProcessInstanceWithResult(t.Context(), &gatewaypb.CreateProcessInstanceWithResultRequest{
			RequestTimeout: 60_000, Request: &gatewaypb.CreateProcessInstanceRequest{BpmnProcessId: "payment-with-fee", Version: -1, Variables: order},
		})
		if err != nil {
			t.Fatalf("%+v: %v", c, err)
		}
		moved += c.cents
		expectMoney(t, p, money(moved))
	}
}

func TestFeesAndLimitsBehindThePaymentAPI(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--hub.tenants", "[{id: greenbank, defaultPayee: bluebank, flows: {payment-transfer: limited-transfer}}, bluebank]")
		resources := []*gatewaypb.Resource{feesExampleFile(t, "fees-and-limits.dmn"), feesExampleFile(t, "limited-transfer.bpmn")}
		if _, err := gatewaypb.NewGatewayClient(p.Dial()).DeployResource(t.Context(), &gatewaypb.DeployResourceRequest{Resources: resources}); err != nil {
			t.Fatal(err)
		}
		for amount, want := range map[string]string{"100.00": "COMMITTED ", "100.01": "ABORTED OVER_LIMIT"} {
			if end, _ := p.AwaitEnd(p.Begin("order-"+amount, dev.TransferBody(amount, "USD"))); end.TransferState+" "+end.Code() != want {
				t.Errorf("%s: %s %+v, want %s", amount, end.TransferState, end.ErrorInformation, want)
			}
		}
		expectMoney(t, p, money(10000))
	})
}
