//go:build integration || slow

package payments_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// originHook rejects every payment, and gives its origin as the reason.
const originHook = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
	targetNamespace="t"><process id="origin" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="e"/>
<endEvent id="e"><extensionElements><z:ioMapping><z:output source="=false" target="allowed"/><z:output target="errorMessage"
	source='="by " + payment.origin.entrance + ", batch " + string(payment.origin.batchId != null)'/>
</z:ioMapping></extensionElements></endEvent></process></definitions>`

func TestEachEntranceDeclaresItself(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		flows := t.TempDir()
		if err := os.WriteFile(filepath.Join(flows, "origin.bpmn"), []byte(originHook), 0o600); err != nil {
			t.Fatal(err)
		}
		p := dev.Start(t, "", "--flows", flows,
			"--hub.tenants", "[{id: greenbank, defaultPayee: bluebank, hooks: {payer: {screening: {process: origin}}}}, bluebank]")
		order := dollarFrom("MSISDN:" + dev.Payer)
		p.AwaitEnd(p.Begin("channel", dev.TransferBody("2.00", "USD")))
		createAt(t, p, "/v1/payments", "api", "{"+order+"}")
		createAt(t, p, "/v1/batches", "batch", `{"payments":[{`+order+`}]}`)
		for _, reason := range []string{"by channel, batch false", "by api, batch false", "by batch, batch true"} {
			testkit.Eventually(t, "a payment is rejected "+reason, func() bool {
				return strings.Contains(p.Ask(http.MethodGet, "/v1/payments", "", "Platform-TenantId: "+dev.PayerBank).Body, reason)
			})
		}
	})
}
