package backoffice_test

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

// withTransfers adds instances of the flow local-transfer that stand at steps: the token of the first is 1001, and so on.
func (d *desk) withTransfers(instance int64, passed []string, at ...string) {
	model := string(retiredflows.BPMN(retiredflows.LocalTransfer))
	position := int64(27 + len(d.engine.payments)) // 30 after the first three
	c := ops.NewChanges(1, position)
	c.Progress = ops.Progress{Position: position + 1, Timestamp: 3000}
	c.Definitions = []ops.Definition{
		{Key: 8, ProcessID: "local-transfer", Version: 1, ResourceName: "local-transfer.bpmn", DeployedAt: 1, XML: model},
	}
	change := &ops.InstanceChange{New: &ops.Instance{Key: instance, ProcessID: "local-transfer", Version: 1, DefinitionKey: 8, StartedAt: 1}}
	key := instance + 1
	for _, step := range append(slices.Clone(passed), at...) {
		change.Add(instance, ops.Event{Kind: ops.Entered, At: 1, ElementID: step, Type: "SERVICE_TASK", Key: key, ScopeKey: instance})
		if slices.Contains(passed, step) {
			change.Add(instance, ops.Event{Kind: ops.Left, At: 1, ElementID: step, Type: "SERVICE_TASK", Key: key, ScopeKey: instance})
		}
		key++
	}
	c.Instances[instance] = change
	if err := d.store.Apply(context.Background(), c); err != nil {
		d.t.Fatal(err)
	}
	d.engine.payments[instance] = sdk.InstanceView{Variables: []byte(`{"hold":{"outcome":"done"}}`)}
}

func TestATokenIsMoved(t *testing.T) {
	d := newDesk(t)
	d.withTransfers(1000, []string{"look_up_payer", "hold_money"}, "credit_payee")
	const target = "/api/v1/instances/1000/move"
	var preview action.Preview
	d.call("POST", target+"?dryRun=true", `{"reason":"r","to":"hold_money"}`).json(t, &preview)
	if want := "the token moves from credit_payee to hold_money; if hold_money, credit_payee runs again, it reuses its idempotency key"; !strings.HasPrefix(preview.Effect, want) || preview.Touches != 1 {
		t.Errorf("%+v, want %s", preview, want)
	}
	d.engine.lost = true // the job comes again, and finds the token moved
	a := d.acts(200, target, `{"reason":"the ledger was restored","to":"hold_money"}`, "X-Operator: ada")
	if a.State != contract.ActionStateDone || a.Action.Kind != contract.ActionMove || a.Action.By != "ada" || a.Action.From != "credit_payee" || a.Result.Items[0].Detail != "the token was moved from credit_payee to hold_money" {
		t.Errorf("%+v %+v", a.Action, a.Result)
	}
	if did := d.engine.done(); !slices.Equal(did, []string{"move 1000 1003 to hold_money"}) {
		t.Errorf("the engine did %q", did)
	}
	d.engine.payments[1000] = sdk.InstanceView{} // somebody else was faster
	if late := d.acts(200, target, `{"reason":"again","to":"hold_money"}`); late.State != contract.ActionStateFailed || !strings.Contains(late.Result.Items[0].Detail, "no longer at credit_payee") {
		t.Errorf("%+v", late.Result)
	}
}

// A step that moves money, and whose outcome nobody knows, is not left behind: the payer's hold would be released although the payee
// may have been credited.
func TestNoTokenLeavesMoneyInDoubtBehind(t *testing.T) {
	d := newDesk(t)
	d.withTransfers(1000, []string{"hold_money"}, "credit_payee")
	d.withTransfers(2000, []string{"look_up_payer"}, "look_up_payee")
	for _, c := range []struct{ instance, to, left string }{
		{"1000", "release_hold", "credit_payee"},
		{"1000", "refused", "credit_payee"},
		{"1000", "book_hold", "credit_payee"},
		{"2000", "credit_payee", "hold_money"},
		{"2000", "committed", "hold_money, credit_payee, book_hold"},
	} {
		got := d.call("POST", "/api/v1/instances/"+c.instance+"/move?dryRun=true", `{"reason":"r","to":"`+c.to+`"}`)
		if got.status != http.StatusConflict || !strings.Contains(got.text, "it is unknown whether "+c.left+" moved money") {
			t.Errorf("%s to %s: %d %s", c.instance, c.to, got.status, got.text)
		}
	}
	const settled = `{"reason":"looked up: never credited","to":"release_hold","settled":true}`
	if a := d.acts(200, "/api/v1/instances/1000/move", settled); a.State != contract.ActionStateDone || !a.Action.Settled {
		t.Errorf("%+v", a)
	}
	repairers := newDesk(t, gatedBy(func(_ *http.Request, needs backoffice.Permission) (string, error) {
		if needs == backoffice.Money {
			return "", context.Canceled
		}
		return "bob", nil
	}))
	repairers.withTransfers(1000, []string{"hold_money"}, "credit_payee")
	if got := repairers.call("POST", "/api/v1/instances/1000/move", settled); got.status != http.StatusForbidden {
		t.Errorf("without the permission: %d %s", got.status, got.text)
	}
}

func TestWhichTokenIsMeant(t *testing.T) {
	d := newDesk(t)
	d.withTransfers(1000, nil, "look_up_payer", "look_up_payee")
	move := func(body map[string]any) answer {
		body["reason"] = "r"
		text, _ := json.Marshal(body)
		return d.call("POST", "/api/v1/instances/1000/move", string(text))
	}
	for _, c := range []struct {
		body   map[string]any
		status int
		text   string
	}{
		{map[string]any{"to": "look_up_payer"}, 409, "there are 2 tokens: 1001 at look_up_payer, 1002 at look_up_payee"},
		{map[string]any{"to": "look_up_payer", "elementInstanceKey": "77"}, 404, "no token at element instance 77"},
		{map[string]any{"to": "nowhere", "elementInstanceKey": "1001"}, 404, "look_up_payer, payer_found, "},
		{map[string]any{"to": "look_up_payer", "elementInstanceKey": "1002"}, 200, `"elementInstanceKey":"1002"`},
	} {
		if got := move(c.body); got.status != c.status || !strings.Contains(got.text, c.text) {
			t.Errorf("%v: %d %s, want %d with %s", c.body, got.status, got.text, c.status, c.text)
		}
	}
}
