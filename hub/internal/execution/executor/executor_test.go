package executor_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

func terms() payment.Terms {
	return payment.Terms{
		TransactionID: "p", Tenant: "green", PayeeTenant: "blue", Amount: contract.Amount{Value: "10.50", Currency: "USD"},
		Payer: contract.Party{Type: "MSISDN", ID: "payer"}, Payee: contract.Party{Type: "MSISDN", ID: "payee"},
	}
}

// startReady starts a payment in a ready flow.
func startReady(t *testing.T, flow string, terms payment.Terms) *hub {
	h := newHub(t, 1, readyFlow(flow))
	h.start(flow, terms)
	return h
}

// startPayout starts a payout whose rail responds with a state.
func startPayout(t *testing.T, first rail.State) *hub {
	payout := terms()
	payout.PayeeTenant, payout.PayeeRail = "", "acme"
	h := startReady(t, contract.PaymentPayout, payout)
	h.provider.first = first
	return h
}

// expect checks the state, and the books of a payment that is final.
func (h *hub) expect(state contract.State, reason string) {
	h.t.Helper()
	p := h.payment()
	if s := p.Status(); s.State != state || !strings.Contains(s.Reason, reason) {
		h.t.Fatalf("want %s with the reason %q:\n%s", state, reason, h.describe())
	}
	if state.Final() && (!maps.Equal(h.moved, expected(p)) || len(h.holds) > 0) {
		h.t.Fatalf("the books disagree:\n%s", h.describe())
	}
}

// serve serves the next job.
func (h *hub) serve() {
	j := h.activate()[0]
	h.execute(j)
	h.report(j)
}

func TestAPendingPayoutIsNotInDoubtAndDoesNotGrowItsJournal(t *testing.T) {
	h := startPayout(t, rail.Pending)
	h.run(time.Minute)
	length := len(h.entries())
	h.run(23 * time.Hour)
	h.expect(contract.Reserved, "")
	if now := len(h.entries()); now != length {
		t.Errorf("a day of polling has grown the journal from %d to %d entries", length, now)
	}
	h.run(3 * time.Hour)
	h.expect(contract.InDoubt, "pending for too long")

	h.provider.finish(h.provider.requests[0], rail.Done)
	h.signal(payment.SignalCallback, payment.Signal{Reference: "p:payout"})
	h.work() // no time passes: the callback ends the backoff
	h.expect(contract.Committed, "")
}

func TestACallbackDuringADeliveryEndsTheNextBackoff(t *testing.T) {
	h := startPayout(t, rail.Pending)
	h.serve()
	h.serve()
	deliver := h.activate()[0]
	h.execute(deliver)
	h.provider.finish(h.provider.requests[0], rail.Done)
	h.signal(payment.SignalCallback, payment.Signal{Reference: "p:payout"})
	h.report(deliver)
	h.work()
	h.expect(contract.Committed, "")
}

func TestAPaymentThatIsNotFinalNeverExpires(t *testing.T) {
	h := startPayout(t, rail.Pending)
	h.work()
	h.cancel(h.owner)
	for range 3 {
		h.advance(retention)
		h.cancel(h.lookup().Settlement) // the engine starts it again
		h.work()
	}
	h.expect(contract.InDoubt, "pending for too long")
	h.signal(payment.SignalDecision+"1", payment.Signal{Reference: "p:payout", Decision: &payment.Decision{Decision: contract.DecideRejected}})
	h.work()
	h.expect(contract.Aborted, "an operator rejected it")
}

func TestALateSuccessReopensThePayment(t *testing.T) {
	h := startPayout(t, rail.Rejected)
	h.run(time.Hour)
	h.expect(contract.Aborted, "")
	h.provider.finish(h.provider.requests[0], rail.Done)
	h.blocked["green/payer"] = true
	h.signal(payment.SignalCallback, payment.Signal{Reference: "p:payout"})
	h.run(48 * time.Hour)
	h.expect(contract.InDoubt, "the hold of leg payer at green was rejected")
	if n := len(h.entries()); n > 80 {
		t.Errorf("two days of retries have %d entries", n)
	}
	h.blocked["green/payer"] = false
	h.signal(payment.SignalDecision+"1", payment.Signal{Decision: &payment.Decision{Decision: contract.DecideRetry}})
	h.work()
	h.expect(contract.Committed, "")
	if h.announced == 0 || h.payment().History.First != contract.Aborted {
		t.Errorf("announced %d times, history %+v", h.announced, h.payment().History)
	}
}

func TestAnOperatorDecidesOnlyAnUnknownOutcome(t *testing.T) {
	h := startPayout(t, rail.Pending)
	h.work()
	h.signal(payment.SignalDecision+"1", payment.Signal{Reference: "p:payout", Decision: &payment.Decision{Decision: contract.DecideRejected}})
	h.run(time.Hour)
	h.expect(contract.Reserved, "")
}

func TestAPendingOperationTakesOnlyADecisionThatWasApprovedForIt(t *testing.T) {
	for approved, want := range map[bool]contract.State{false: contract.Reserved, true: contract.Aborted} {
		payout := terms()
		payout.PayeeTenant, payout.PayeeRail, payout.Rules = "", "acme", payment.CurrentRules
		h := startReady(t, contract.PaymentPayout, payout)
		h.provider.first = rail.Pending
		h.work()
		h.signal(payment.SignalDecision+"1", payment.Signal{
			Reference: "p:payout", Decision: &payment.Decision{Decision: contract.DecideRejected}, WhilePending: approved,
		})
		h.run(time.Hour)
		h.expect(want, "")
	}
}

func TestAPlaceThatDeniesADecisionPutsThePaymentInDoubtAgain(t *testing.T) {
	for _, c := range []struct {
		second contract.Decision
		state  contract.State
	}{{contract.DecideRetry, contract.Committed}, {contract.DecideRejected, contract.Aborted}, {contract.DecideDone, contract.Committed}} {
		t.Run(string(c.second), func(t *testing.T) {
			h := startReady(t, contract.PaymentBetweenAccounts, terms())
			decide := func(d contract.Decision) {
				h.signal(payment.SignalDecision+string(d), payment.Signal{Reference: "p:credit", Decision: &payment.Decision{Decision: d}})
				h.run(time.Hour)
			}
			h.serve()
			h.serve()
			h.activate() // the worker dies before it sends the credit
			systems := h.executor.Systems
			h.executor.Systems = func(tenant string) (ams.System, bool) {
				system, _ := systems(tenant)
				return system, tenant != "blue"
			}
			h.run(time.Hour)
			decide(contract.DecideDone)
			h.executor.Systems = systems
			h.run(24 * time.Hour)
			h.expect(contract.InDoubt, "no trace of it")
			if paid := h.moved["blue/payee"]; paid.Minor != 0 {
				t.Fatalf("the payee, who may have been paid by hand, got %s", paid)
			}
			if c.second == contract.DecideDone {
				h.add("blue/payee", money.Amount{Minor: 1050, Currency: "USD"})
			}
			decide(c.second)
			h.run(24 * time.Hour)
			h.expect(c.state, "")
		})
	}
}

func TestAnOperationThatWasNeverSentIsGivenUp(t *testing.T) {
	h := startReady(t, contract.PaymentBetweenAccounts, terms())
	h.serve()
	h.serve()
	systems := h.executor.Systems
	h.executor.Systems = func(tenant string) (system ams.System, known bool) {
		if tenant == "blue" {
			return nil, false
		}
		return systems(tenant)
	}
	h.run(time.Hour)
	h.expect(contract.Aborted, "could not be delivered in time")
}

func TestNotSentDoesNotCountAfterAnotherDelivery(t *testing.T) {
	h := startReady(t, contract.PaymentBetweenAccounts, terms())
	h.serve()
	h.serve()
	slow := h.activate()[0]
	h.executor.Systems = func(string) (ams.System, bool) { return nil, false }
	h.execute(slow)
	slow.verdict.Report.Results[0].Finding = payment.FoundNotSent // as at the last try of an expired operation
	h.advance(2 * lease)
	h.activate() // this delivery may send the credit
	h.report(slow)
	if credit := h.payment().Operation("p:credit"); credit.State != payment.Open {
		t.Errorf("the credit is no longer open:\n%s", h.describe())
	}
}

func TestMoneyThatHasArrivedGoesToSuspense(t *testing.T) {
	for name, payee := range map[string]string{"an unknown payee": "nobody", "a rejected credit": "payee"} {
		t.Run(name, func(t *testing.T) {
			incoming := terms()
			incoming.Tenant, incoming.PayerRail, incoming.Received, incoming.Payee.ID = "", "acme", "receipt", payee
			h := startReady(t, contract.PaymentIncoming, incoming)
			h.add("rail", money.Amount{Minor: -1050, Currency: "USD"})
			suspense := h.executor.Suspense
			h.blocked["blue/payee"], h.executor.Suspense = true, nil
			h.run(time.Hour)
			h.expect(contract.InDoubt, "")
			h.executor.Suspense = suspense
			h.run(7 * time.Hour)
			h.expect(contract.Committed, "suspense")
		})
	}
}

// The backup is older than each operation in turn. The restored hub must find them all, and execute none again.
func TestARestoreFindsWhatRanAfterTheBackup(t *testing.T) {
	for served := range 4 {
		h := startPayout(t, rail.Done)
		for range served {
			h.serve()
		}
		backup := slices.Clone(h.rows)
		h.run(time.Hour)
		h.restore(backup)
		h.cancel(h.owner) // as an overdue timer might
		if h.payment().Status().State.Final() {
			t.Fatalf("the payment is final before its places were queried:\n%s", h.describe())
		}
		h.run(time.Hour)
		h.expect(contract.Committed, "")
	}
}

func TestAJobCannotForgeItsJournal(t *testing.T) {
	h := newHub(t, 1, readyFlow(contract.PaymentBetweenAccounts))
	h.must(-1, record.ProcessInstanceCreationCreate, &record.ProcessInstanceCreation{
		BpmnProcessID: contract.PaymentBetweenAccounts, Version: -1, ProcessDefinitionKey: -1, TenantID: record.DefaultTenant,
		Variables: h.document(map[string]any{record.JournalVariable: map[string]int{"step": 2}}),
	})
	batch := h.must(-1, record.JobBatchActivate, &record.JobBatch{
		Type: string(contract.StepPrepare), Worker: "test", Timeout: 1000, MaxJobsToActivate: 1, FetchVariables: []string{record.JournalVariable},
	}).(*record.JobBatch)
	if got := batch.Jobs[0].Variables.String(); got != "{}" {
		t.Errorf("the job has %s", got)
	}
}

func TestAnUnreadableEntryPutsThePaymentInDoubt(t *testing.T) {
	h := startReady(t, contract.PaymentBetweenAccounts, terms())
	h.must(h.owner, record.JournalAppend, &record.Journal{
		Kind: record.JournalSignal, Name: "x", Variables: h.document(map[string]int{"reference": 1}),
	})
	h.expect(contract.InDoubt, "entry 2")
	j := h.activate()[0]
	if _, err := h.executor.Execute(t.Context(), j.step, j.journal); err == nil {
		t.Error("the job was executed")
	}
}

func TestAPaymentHasAHundredLegs(t *testing.T) {
	const splits = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
xmlns:z="http://camunda.org/schema/zeebe/1.0" targetNamespace="t">
<process id="own" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="split"/>
<serviceTask id="split"><extensionElements><z:taskDefinition type="payhub.payment.split"/><z:ioMapping>
<z:input source='={amount: 0.1, id: "s" + string(loopCounter), account: "a" + string(loopCounter)}' target="request"/>
</z:ioMapping></extensionElements>
<multiInstanceLoopCharacteristics><extensionElements><z:loopCharacteristics inputCollection="=for i in 1..98 return i"/></extensionElements>
</multiInstanceLoopCharacteristics></serviceTask><sequenceFlow id="g" sourceRef="split" targetRef="pay"/>
<serviceTask id="pay"><extensionElements><z:taskDefinition type="payhub.payment.transfer"/></extensionElements></serviceTask>
</process></definitions>`
	h := newHub(t, 1, splits)
	h.start("own", terms())
	h.work()
	h.expect(contract.Committed, "")
	if len(h.moved) != 100 || h.moved["blue/payee"].Minor != 70 {
		t.Errorf("%d accounts have changed, and the payee got %s", len(h.moved), h.moved["blue/payee"])
	}
}

func TestASlowWorkerDoesNotApplyADecisionThatWasReplaced(t *testing.T) {
	h := startPayout(t, rail.Pending)
	h.run(26 * time.Hour)
	decide := func(d contract.Decision) {
		h.signal(payment.SignalDecision+string(d), payment.Signal{Reference: "p:payout", Decision: &payment.Decision{Decision: d}})
	}
	decide(contract.DecideDone)
	slow := h.activate()[0]
	h.execute(slow)
	decide(contract.DecideRejected)
	h.report(slow)
	h.work()
	h.expect(contract.Aborted, "an operator rejected it")
}
