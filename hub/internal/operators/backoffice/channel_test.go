package backoffice_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// What is asked for at the payment API is written down too, and what is not there any more is told from what was done.
func TestWhatThePaymentAPIIsAskedFor(t *testing.T) {
	d := newDesk(t)
	d.engine.waiting = []string{"t-1"}
	d.engine.missing = []int64{7}
	for _, c := range []struct {
		action contract.OperatorAction
		did    []string
		gone   bool
	}{
		{contract.OperatorAction{Kind: contract.ActionCancel, Targets: []contract.ActionTarget{{Instance: 300}}}, []string{"cancel 300"}, false},
		{contract.OperatorAction{Kind: contract.ActionCancel, Targets: []contract.ActionTarget{{Instance: 7}}}, nil, true},
		{contract.OperatorAction{Kind: contract.ActionRetry, Targets: []contract.ActionTarget{{Incident: 40}}}, []string{"resolve 40"}, false},
		{contract.OperatorAction{Kind: contract.ActionRetry, Targets: []contract.ActionTarget{{Incident: 7}}}, nil, true},
		{contract.OperatorAction{
			Kind: contract.ActionDecide, Targets: []contract.ActionTarget{{TransactionID: "t-1"}}, ActionDetails: contract.ActionDetails{Variables: json.RawMessage(`{"a":1}`)},
		}, []string{`recover t-1 {"a":1}`}, false},
	} {
		before := len(d.engine.done())
		c.action.By, c.action.Reason = "grace", "r"
		record, err := d.api.Act(t.Context(), c.action)
		if did := d.engine.done()[before:]; err != nil || record.Result == nil || record.Result.Items[0].Gone != c.gone || !slices.Equal(did, c.did) {
			t.Fatalf("%+v: %+v %v, did %q", c.action, record, err, did)
		}
		if got := d.call("GET", "/api/v1/actions/"+record.Action.ID, ""); got.status != 200 || !strings.Contains(got.text, `"by":"grace"`) {
			t.Errorf("written down as %d %s", got.status, got.text)
		}
	}
	mends := contract.OperatorAction{Kind: contract.ActionResolve, Reason: "r", Targets: []contract.ActionTarget{{Incident: 40}}, ActionDetails: contract.ActionDetails{Variables: json.RawMessage(`{"tenantId":"redbank"}`)}}
	if _, err := d.api.Act(t.Context(), mends); err == nil || !strings.Contains(err.Error(), "tenantId") {
		t.Errorf("a payment changes hands: %v", err)
	}
}

// There is no way round the second person, with and without an operations store.
func TestThePaymentAPIWaitsForASecondPersonToo(t *testing.T) {
	d := newDesk(t, fourEyes(contract.ActionCancel))
	record, err := d.api.Act(t.Context(), contract.OperatorAction{Kind: contract.ActionCancel, By: "grace", Reason: "r", Targets: []contract.ActionTarget{{Instance: 300}}})
	if err != nil || record.Result != nil || record.State(false) != contract.ActionStateWaiting || len(d.engine.done()) != 0 {
		t.Fatalf("%+v %v, did %q", record, err, d.engine.done())
	}
	if done := d.acts(200, "/api/v1/actions/"+record.Action.ID+"/approve", because, "X-Operator: ada"); done.State != contract.ActionStateDone || len(d.engine.done()) != 1 {
		t.Errorf("%+v, did %q", done, d.engine.done())
	}
}

// Who could change an action that waits could agree to it in another one's name.
func TestNobodyChangesAnAction(t *testing.T) {
	d := newDesk(t, fourEyes(contract.ActionCancel))
	c := ops.NewChanges(1, 30)
	c.Progress = ops.Progress{Position: 31, Timestamp: 4000}
	change := &ops.InstanceChange{New: &ops.Instance{Key: 400, ProcessID: contract.OperatorActionFlow, Version: 1, DefinitionKey: 7, StartedAt: 4000}}
	change.Add(400, ops.Event{Kind: ops.Entered, At: 4000, ElementID: "wait", Type: "EVENT_BASED_GATEWAY", Key: 401, ScopeKey: 400})
	c.Instances[400] = change
	if err := d.store.Apply(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	for target, body := range map[string]string{
		"instances/400/variables": `{"reason":"r","variables":{"action":{"by":"ada"}}}`,
		"instances/300/variables": `{"reason":"r","variables":{"action":{"by":"ada"}},"elementInstanceKey":401}`,
		"incidents/40/resolve":    `{"reason":"r","variables":{"action":{"by":"ada"}},"elementInstanceKey":400}`,
	} {
		id := d.acts(202, "/api/v1/"+target, body).Action.ID
		if a := d.acts(200, "/api/v1/actions/"+id+"/approve", because, "X-Operator: ada"); a.State != contract.ActionStateFailed ||
			len(d.engine.done()) != 0 {
			t.Errorf("%s %s: %+v, did %q", target, body, a, d.engine.done())
		}
	}
	if got := d.call("POST", "/api/v1/instances/400/move", `{"reason":"r","to":"act"}`); got.status != 409 || !strings.Contains(got.text, "an operator action") {
		t.Errorf("%d %s", got.status, got.text)
	}
}
