//go:build integration || slow

package mojaloop

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// feeByCount charges one more than its tally counts.
const feeByCount = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="t"><process id="fee-by-count" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="n"/>
<serviceTask id="n"><extensionElements><z:taskDefinition type="payhub.payment.tally"/><z:ioMapping>
<z:input source='={name: "a", key: payment.payeeAccount, window: "PT1H"}' target="request"/>
<z:output source="=tally.count + 1" target="fee"/></z:ioMapping></extensionElements></serviceTask></process></definitions>`

func TestAQuoteReadsATallyWithoutCounting(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		flows := t.TempDir()
		if err := os.WriteFile(filepath.Join(flows, "fee.bpmn"), []byte(feeByCount), 0o600); err != nil {
			t.Fatal(err)
		}
		p := startPlayed(t, `version: "2.0"`, "fees: {accounts: {USD: fees}}, hooks: {payee: {fees: {process: fee-by-count}}}", "--flows", flows)
		p.version = fspiop.V2_0
		if code, out, errs := p.Command(strings.Fields(openPayeeFeeAccount)...); code != 0 {
			t.Fatal(out, errs)
		}
		p.quote(uuid.NewString(), "Tomas Velde", `"payeeFspFee":{"amount":"1",`)
		terms := p.quote(uuid.NewString(), "Tomas Velde", `"payeeFspFee":{"amount":"1",`)
		p.settle(p.transfer(uuid.NewString(), terms, "RESERVED"), "COMMITTED")
		testkit.Contains(t, "blue 100.00", p.Money)
		p.quote(uuid.NewString(), "Tomas Velde", `"payeeFspFee":{"amount":"2",`)
	})
}
