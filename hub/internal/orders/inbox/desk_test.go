package inbox

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// desk is an engine where one message waits for one decision, and that carries it out when it is looked at.
type desk struct {
	*fakeEngine
	status contract.InboundStatus
	got    string // the id of the decision that the message got
}

// PublishRemembered gives the message the first decision, and tells the same again who got it.
func (d *desk) PublishRemembered(_ context.Context, m sdk.Message, _ time.Duration) (sdk.PublishOutcome, error) {
	if m.CorrelationKey != "waits" || d.got != "" && d.got != m.ID {
		return sdk.PublishOutcome{Outcome: sdk.NotCorrelated}, nil
	}
	d.got = m.ID
	return sdk.PublishOutcome{Outcome: sdk.Correlated, Instances: []int64{7}}, nil
}

func (d *desk) LookupInstance(context.Context, int64) (sdk.InstanceView, error) {
	text, err := json.Marshal(answer{Inbound: d.status})
	if d.status.Next == contract.InboxDesk {
		d.status.Next = contract.InboxEnd
		d.status.Steps = append(d.status.Steps, contract.InboxEvent{What: "dismiss", Got: "dismissed", By: "grace", ActionID: d.got})
	}
	return sdk.InstanceView{Variables: text}, err
}

// What came of a decision is that of this one, not of one like it before; and a decision that is given again counts once.
func TestADecisionCountsOnce(t *testing.T) {
	before := contract.InboxEvent{What: "dismiss", Got: "not done", By: "grace", ActionID: "first"}
	engine := &desk{fakeEngine: newFakeEngine(), status: contract.InboundStatus{Next: contract.InboxDesk, Steps: []contract.InboxEvent{before}}}
	b := New(engine)
	second := contract.InboxDecision{Action: contract.InboxDismiss, By: "grace", Note: "a test", ActionID: "second"}
	for range 2 {
		if got, settled, err := b.Decide(t.Context(), "waits", second); got != "dismissed" || !settled || err != nil {
			t.Errorf("%q, settled: %t, %v", got, settled, err)
		}
	}
	second.ActionID = "third"
	if _, _, err := b.Decide(t.Context(), "waits", second); !errors.Is(err, ErrNotWaiting) || !errors.Is(err, sdk.ErrNotFound) {
		t.Errorf("a settled message: %v", err)
	}
}

// The payee's credit can only be reversed where the payee's institution is of this hub, and where it gives nothing back itself.
func TestWhatCanBeReversed(t *testing.T) {
	refund := map[string]contract.State{"given back": contract.Committed, "tried": contract.Aborted}
	b := New(newFakeEngine(), Tenants(func(id string) bool { return id == "bluebank" }),
		Refunds(func(_ context.Context, _, original string) (string, contract.Status, error) {
			if state, there := refund[original]; there {
				return "r-1", contract.Status{State: state}, nil
			}
			return "", contract.Status{}, sdk.ErrNotFound
		}))
	for _, c := range []struct {
		payee, transaction string
		can                bool
	}{
		{`"bluebank"`, "paid", true},
		{`"bluebank"`, "tried", true},
		{`"bluebank"`, "given back", false},
		{`"otherbank"`, "paid", false},
		{`null`, "paid", false}, // the payee's institution is known to the scheme alone
	} {
		w := &work{Inbox: b}
		err := w.reversible(t.Context(), map[string]json.RawMessage{contract.VarPayeeTenant: json.RawMessage(c.payee)}, c.transaction)
		if (err == nil) != c.can || err != nil && !errors.Is(err, ErrNotDone) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
