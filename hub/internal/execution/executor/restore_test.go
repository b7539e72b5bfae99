package executor_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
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
	h.awaitsRecovery = true
	h.run(time.Hour)
	h.expect(contract.InDoubt, "decide retry")
	h.signal(payment.SignalDecision+"1", payment.Signal{Decision: &payment.Decision{Decision: contract.DecideRetry}})
	h.work()
	h.expect(contract.Committed, "")
	if n := len(h.provider.requests); n != 1 {
		t.Errorf("%d payouts", n)
	}
}

// restoreAfterJobs starts a payment with a split, serves some jobs, and restores a backup that lacks the payment. It reports whether
// the flow was still running.
func restoreAfterJobs(h *hub, lost payment.Terms, jobs int) (unfinished bool) {
	h.executor.Screen = func(context.Context, *payment.Payment, *payment.Leg) (contract.Result, error) {
		return contract.Result{Outcome: contract.Done}, nil
	}
	backup := slices.Clone(h.rows)
	h.start("own", lost)
	for range jobs {
		for _, j := range h.activate() {
			h.execute(j)
			h.report(j)
		}
	}
	unfinished = !h.payment().Flow.Ended
	h.restore(backup)
	return unfinished
}

func TestARepeatOfALostPaymentNeedsNoOperatorOnceTheRecoveryHasEnded(t *testing.T) {
	payout := terms()
	payout.PayeeTenant, payout.PayeeRail = "", "acme"
	for _, lost := range []payment.Terms{payout, terms()} {
		lost.Rules = payment.CurrentRules
		for jobs, unfinished := 0, true; unfinished; jobs++ {
			h := newHub(t, 1, splitFlow)
			unfinished = restoreAfterJobs(h, lost, jobs)
			h.start("own", lost)
			h.awaitsRecovery = jobs%2 == 0
			h.run(time.Minute)
			h.awaitsRecovery = false
			h.run(time.Hour)
			h.expect(contract.Committed, "")
		}
	}
}

func TestARepeatOfALostPaymentStaysInDoubtIfItsLegsAreNotConfirmed(t *testing.T) {
	atomic := terms()
	atomic.PayeeTenant = atomic.Tenant
	for reason, lost := range map[string]payment.Terms{"ran with other amounts": terms(), "decide retry": atomic} {
		lost.Rules = payment.CurrentRules
		h := newHub(t, 1, splitFlow)
		restoreAfterJobs(h, lost, 20)
		moved := maps.Clone(h.moved)
		larger := record.DeploymentResource{ResourceName: "0.bpmn", Resource: []byte(strings.Replace(splitFlow, "amount: 1", "amount: 2", 1))}
		h.must(-1, record.DeploymentCreate, &record.Deployment{TenantID: record.DefaultTenant, Resources: []record.DeploymentResource{larger}})
		h.start("own", lost)
		h.run(time.Hour)
		h.expect(contract.InDoubt, reason)
		entries := len(h.entries())
		h.run(time.Hour)
		if !maps.Equal(h.moved, moved) || len(h.payment().Operations) > 0 || len(h.entries()) > entries {
			t.Errorf("the payment has gone on:\n%s", h.describe())
		}
	}
}
