package timeline

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

func expectLines(t *testing.T, f Facts, want ...string) {
	t.Helper()
	var got []string
	for _, e := range Of(f) {
		line := fmt.Sprint(e.At, " ", e.Text)
		if e.Times > 0 {
			line += fmt.Sprint(" x", e.Times)
		}
		if e.Kind == Wait {
			line += fmt.Sprint(" until ", e.Until, ": ", e.Next)
		}
		got = append(got, line)
	}
	if !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestRepeatsAreOneEntryAndWaitsComeLast(t *testing.T) {
	flow := Flow{
		Key:           100,
		Names:         map[string]string{"settle": "Settle", "late": "Too late"},
		Steps:         []ops.Step{{Key: 1, ElementID: "reply", Type: "RECEIVE_TASK", EnteredAt: 2}},
		Timers:        []ops.Timer{{ElementKey: 1, DueAt: 900}, {ElementKey: 1, ElementID: "late", DueAt: 500}, {ElementKey: 99, DueAt: 100}},
		Subscriptions: []ops.Subscription{{ElementKey: 1, Name: "delivered"}},
	}
	for key := range int64(8) {
		step := ops.Step{Key: 10 + key, ElementID: "settle", Type: "SERVICE_TASK", State: "COMPLETED", EnteredAt: 10 + key, LeftAt: 11 + key}
		flow.Steps = append(flow.Steps, step)
	}
	expectLines(t, Facts{Transfer: ops.Transfer{StartedAt: 1}, Flows: []Flow{flow}, Callbacks: []Callback{{At: 5, Error: "status 503"}}},
		"1 Accepted", "5 Callback: failed", "11 Settle: completed x8",
		"2 reply: waits for the message delivered until 500: The flow continues once that has happened, or else at “Too late”")
}

func TestATimerOfTheCallingFlowEndsAWait(t *testing.T) {
	caller := Flow{
		Key: 100, Steps: []ops.Step{{Key: 101, Type: "CALL_ACTIVITY"}}, Timers: []ops.Timer{{ElementKey: 101, ElementID: "a day", DueAt: 700}},
	}
	called := Flow{Key: 200, CalledBy: 101, Steps: []ops.Step{{Key: 201, ScopeKey: 200, ElementID: "Review", Type: "USER_TASK", EnteredAt: 3}}}
	expectLines(t, Facts{Flows: []Flow{caller, called}}, "0 Accepted", "3 Review: waits for a user to complete the task until 700")
}

func TestAPaymentWhoseFlowIsHiddenStillWaits(t *testing.T) {
	expectLines(t, Facts{Transfer: ops.Transfer{State: "RESERVED"}}, "0 Accepted", "0 In progress")
	expectLines(t, Facts{Transfer: ops.Transfer{State: "IN_DOUBT"}}, "0 Accepted", "0 In doubt until 0: An operator must")
}

// waitingPayout returns the facts of a payout whose money task works on an operation that was admitted at the time 1000.
func waitingPayout(o payment.Operation, rails map[string]Rail) Facts {
	o.Reference, o.Kind, o.Leg, o.Rail, o.Since, o.SentAt = "p:payout", payment.Payout, payment.PayeeLeg, "acme", 1000, 1000
	p := &payment.Payment{
		Terms: payment.Terms{Tenant: "green", PayeeRail: "acme", Rules: payment.CurrentRules},
		Legs: []payment.Leg{
			{ID: payment.PayerLeg, Side: payment.Debit, Place: payment.Place{Tenant: "green"}},
			{ID: payment.PayeeLeg, Side: payment.Credit, Place: payment.Place{Tenant: "green", Rail: "acme"}},
		},
		Operations: []*payment.Operation{&o},
	}
	t := ops.Transfer{Payment: p}
	t.Details.Movements = []ops.Movement{{Operation: contract.Operation(o.Kind), Key: o.Reference, Rail: "acme"}}
	job := ops.Job{ElementKey: 1, Type: contract.StepPrefix + "payout"}
	flow := Flow{Key: 9, Steps: []ops.Step{{Key: 1, Type: "SERVICE_TASK"}}, Jobs: []ops.Job{job}}
	return Facts{Transfer: t, Flows: []Flow{flow}, Rails: rails}
}

func TestAnOperationSaysWhatItWaitsForAndUntilWhen(t *testing.T) {
	can := rail.Capabilities{MaxPending: time.Minute}
	running, paused := map[string]Rail{"acme": {Capabilities: can}}, map[string]Rail{"acme": {Capabilities: can, Paused: true}}
	unsent := payment.Operation{State: payment.Unsent, Parking: payment.Parking{Parked: true, ParkedAt: 1000}}
	pending := payment.Operation{State: payment.Pending, Outcome: payment.Outcome{ExpectedBy: 5000}}
	decided := payment.Operation{State: payment.Done, Unverified: true, Outcome: payment.Outcome{ByOperator: true}}
	for _, c := range []struct {
		o           payment.Operation
		rails       map[string]Rail
		past, waits string
	}{
		{unsent, running, "", "not sent yet, and waits until it can be until 61000: payhub continues by itself"},
		{unsent, paused, "", "not sent yet, and waits for an operator to resume the paused rail until 61000"},
		{unsent, nil, "", "not sent yet, and waits until it can be until 0"},
		{payment.Operation{State: payment.Open}, running, "sent", "waits for a response until 31000"},
		{pending, running, "sent", "accepted there, and waits for the result, which is expected at 1970-01-01T00:00:05Z until 65000"},
		{payment.Operation{State: payment.Open, Overdue: true}, running, "sent", "in doubt, so it may or may not have happened until 0: An op"},
		{decided, running, "recorded as succeeded", "waits for a query to confirm the recorded result until 0: No action is needed"},
	} {
		const subject = "1000 Payout at acme: "
		want := []string{"0 Accepted", subject + c.past, subject + c.waits}
		if c.past == "" {
			want = slices.Delete(want, 1, 2)
		}
		expectLines(t, waitingPayout(c.o, c.rails), want...)
	}
}

func TestARestoredPayoutHasItsTrueTimeOfSendingOrNone(t *testing.T) {
	known := payment.Operation{State: payment.Open, Setbacks: payment.Setbacks{Restart: payment.Restart{At: 1000, SentAt: 400}}}
	expectLines(t, waitingPayout(known, nil), "0 Accepted", "400 Payout at acme: sent", "400 Payout at acme: waits")
	lost := payment.Operation{State: payment.Open, Setbacks: payment.Setbacks{Restart: payment.Restart{At: 1000}}}
	expectLines(t, waitingPayout(lost, nil), "0 Accepted", "1000 Payout at acme: waits")
}

func TestEachStateOfAnActionHasAText(t *testing.T) {
	for _, state := range contract.ActionStates() {
		action := ops.Action{State: state, ActionRecord: contract.ActionRecord{Action: contract.OperatorAction{Kind: contract.ActionRefund}}}
		for _, e := range Of(Facts{Transfer: ops.Transfer{EndedAt: 1}, Actions: []ops.Action{action}}) {
			if e.Text == e.Wording.Text {
				t.Errorf("%s has no text", e.Text)
			}
		}
	}
}
