package action

import (
	"context"
	"encoding/json"
	"slices"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// cancellingEngine cancels instances, and reports a suspension of the action from the third one on.
type cancellingEngine struct {
	Engine
	record    contract.ActionRecord
	cancelled []int64
}

func (e *cancellingEngine) cancel(_ context.Context, _ contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	if e.cancelled = append(e.cancelled, t.Instance); len(e.cancelled) == 3 {
		e.record.Suspension = &contract.Intervention{By: "ann"}
	}
	return Succeeded("cancelled"), nil
}

func (e *cancellingEngine) Lookup(context.Context, sdk.OnceKey) (sdk.InstanceView, error) {
	variables, err := json.Marshal(e.record)
	return sdk.InstanceView{Variables: variables}, err
}

func TestARunningBatchOperationStopsAndContinuesWithTheNextItem(t *testing.T) {
	e := &cancellingEngine{record: contract.ActionRecord{Action: contract.OperatorAction{ID: "a", Kind: contract.ActionCancel}}}
	var all []int64
	for key := range int64(25) {
		all, e.record.Action.Targets = append(all, key+1), append(e.record.Action.Targets, contract.ActionTarget{Instance: key + 1})
	}
	run := func(want contract.ActionOutcome, items int) {
		t.Helper()
		kind := declared{Rules: Rules{Interruptible: true}, run: e.cancel}
		result, err := New(Dependencies{Engine: e}).run(t.Context(), kind, e.record)
		if err != nil || result.Outcome != want || len(result.Items) != items || !slices.Equal(e.cancelled, all[:items]) {
			t.Fatalf("%s with %d items after %v: %v", result.Outcome, len(result.Items), e.cancelled, err)
		}
		e.record.Result = &result
	}
	run(contract.ActionSuspended, checkEvery)
	run(contract.ActionSuspended, checkEvery)
	if state := e.record.State(false); state != contract.ActionStateSuspended {
		t.Errorf("the state is %s", state)
	}
	e.record.Suspension.Lifted = true
	if state := e.record.State(false); state != contract.ActionStateRunning {
		t.Errorf("the state after the resumption is %s", state)
	}
	run(contract.ActionDone, len(all))
}
