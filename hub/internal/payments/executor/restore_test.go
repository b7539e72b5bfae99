package executor_test

import (
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// splitFlow pays an agent 1.00 of the payee's money. The payer's hold is the same with and without the split.
const splitFlow = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="t"><process id="own" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="split"/>
<serviceTask id="split"><extensionElements><z:taskDefinition type="payhub.payment.split"/><z:ioMapping>
<z:input source='={amount: 1, account: "agent", tenant: "green"}' target="request"/></z:ioMapping></extensionElements></serviceTask>
<sequenceFlow id="g" sourceRef="split" targetRef="pay"/>
<serviceTask id="pay"><extensionElements><z:taskDefinition type="payhub.payment.transfer"/></extensionElements></serviceTask>
</process></definitions>`

// restoreBeforeTheSplit completes a payout with a split, and restores a backup that has only its start.
func restoreBeforeTheSplit(t *testing.T) (h *hub, lost *payment.Payment) {
	h = newHub(t, 1, splitFlow)
	payout := terms()
	payout.PayeeTenant, payout.PayeeRail = "", "acme"
	h.start("own", payout)
	backup := slices.Clone(h.rows)
	h.run(time.Hour)
	lost = h.payment()
	h.restore(backup)
	return h, lost
}

func TestAnAuditWaitsForTheLegsThatTheBackupLacks(t *testing.T) {
	h, lost := restoreBeforeTheSplit(t)
	h.cancel(h.owner) // the split is not added again
	h.run(time.Hour)
	h.expect(contract.InDoubt, "payhub backup recover")
	h.signal(payment.SignalRecovered, payment.Signal{Recovered: lost})
	h.work()
	h.expect(contract.Committed, "")
	if legs := h.payment().Legs; len(legs) != 3 {
		t.Errorf("the legs are %+v", legs)
	}
}

func TestAnOperatorAcceptsTheLegsWithoutARecovery(t *testing.T) {
	h, _ := restoreBeforeTheSplit(t)
	h.run(time.Hour)
	h.expect(contract.InDoubt, "decide retry")
	h.signal(payment.SignalDecision+"1", payment.Signal{Decision: &payment.Decision{Decision: contract.DecideRetry}})
	h.work()
	h.expect(contract.Committed, "")
	if n := len(h.provider.requests); n != 1 {
		t.Errorf("%d payouts", n)
	}
}
