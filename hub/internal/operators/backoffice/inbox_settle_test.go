package backoffice_test

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

// What is done about a message from outside can move money: it is an action like others.
func TestMessagesAreSettled(t *testing.T) {
	d := newDesk(t)
	for _, c := range []struct {
		target, body, did string
		state             contract.ActionState
	}{
		{"m-1/attach", `{"reason":"r","target":"elsewhere"}`, "", contract.ActionStateFailed},
		{"m-1/attach", `{"reason":"r","target":"t-1"}`, "attach t-1 by grace: r", contract.ActionStateDone},
		{"m-1/dismiss", `{"reason":"again"}`, "attach t-1 by grace: r", contract.ActionStateFailed},
		{"m-2/compensate", `{"reason":"the payee has it"}`, "compensate  by grace: the payee has it", contract.ActionStateDone},
		{"m-3/refund", `{"reason":"r"}`, "", contract.ActionStateFailed},
	} {
		a := d.acts(200, "/api/v1/inbox/"+c.target, c.body, "X-Operator: grace")
		if a.State != c.state || a.Action.Kind != contract.ActionSettle || d.inbox.settled[c.target[:3]] != c.did || a.Result.Items[0].Detail == "" {
			t.Errorf("%s: %+v, did %q", c.target, a, d.inbox.settled)
		}
	}
}

func TestASecondPersonAgreesToWhatIsDoneAboutAMessage(t *testing.T) {
	d := newDesk(t, fourEyes(contract.ActionSettle))
	a := d.acts(202, "/api/v1/inbox/m-1/compensate", because, "X-Operator: grace")
	if a.State != contract.ActionStateWaiting || len(d.inbox.settled) != 0 {
		t.Fatalf("%+v, did %q", a, d.inbox.settled)
	}
	if done := d.acts(200, "/api/v1/actions/"+a.Action.ID+"/approve", because, "X-Operator: ada"); done.State != contract.ActionStateDone || len(d.inbox.settled) != 1 {
		t.Errorf("%+v, did %q", done, d.inbox.settled)
	}
}
