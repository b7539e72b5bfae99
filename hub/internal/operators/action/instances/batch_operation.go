package instances

import (
	"context"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

// BatchOperation is a request of the engine's REST API to act on many process instances.
type BatchOperation struct {
	Kind      contract.ActionKind // cancel, retry, move or migrate
	Reason    string
	Instances []int64
	Target    int64             // migrate: the process definition
	Elements  map[string]string // move, migrate: target by source element id
}

// InBatch returns the request of a batch operation to its kind.
func (k *Kinds) InBatch(b BatchOperation) action.Request {
	request := k.Migrate().With(b)
	request.Kind = b.Kind
	return request
}

func (k *Kinds) planBatchOperation(ctx context.Context, _ action.Caller, b BatchOperation) (action.Plan, error) {
	plan := action.Plan{
		Reason: b.Reason, Targets: []contract.ActionTarget{}, Details: contract.ActionDetails{Target: b.Target, Elements: b.Elements},
		MayBeEmpty: true,
	}
	switch b.Kind {
	case contract.ActionRetry:
		plan.Details.Retries = defaultRetries
	case contract.ActionMigrate:
		plan.AnyTenant = true // The target definition can be any tenant's.
	case contract.ActionCancel, contract.ActionMove:
	default:
		return plan, action.Invalid("a batch operation cannot %s", b.Kind)
	}
	for _, key := range b.Instances {
		targets, err := k.targetsIn(ctx, b, key)
		if err != nil {
			return plan, err
		}
		if plan.Targets = append(plan.Targets, targets...); len(plan.Targets) > action.MaxTargets {
			return plan, action.Invalid("this batch operation has more than %d items: narrow the filter", action.MaxTargets)
		}
	}
	return plan, nil
}

// targetsIn lists what a batch operation acts on in one instance. It leaves the instances of actions alone, because moving or
// migrating one could skip its approval.
func (k *Kinds) targetsIn(ctx context.Context, b BatchOperation, key int64) (targets []contract.ActionTarget, err error) {
	instance, err := k.Store.Instance(ctx, key)
	switch {
	case err != nil || instance.ProcessID == ops.ActionProcess:
		return nil, err
	case b.Kind == contract.ActionMigrate && instance.DefinitionKey == b.Target:
		return nil, nil
	case b.Kind == contract.ActionMove:
		return k.tokensToMove(ctx, instance, b.Elements)
	case b.Kind != contract.ActionRetry:
		return []contract.ActionTarget{{Instance: key}}, nil
	}
	incidents, err := k.Store.Incidents(ctx, ops.IncidentFilter{State: "OPEN", InstanceKey: key}, ops.Page{Limit: action.MaxTargets})
	for _, i := range incidents.Items {
		targets = append(targets, contract.ActionTarget{Instance: key, Incident: i.Key, Job: i.JobKey})
	}
	return targets, err
}

// tokensToMove finds the tokens at the source elements. Only the move of a single payment can declare its money settled.
func (k *Kinds) tokensToMove(
	ctx context.Context, instance ops.Instance, elements map[string]string,
) (targets []contract.ActionTarget, err error) {
	chosen := map[int64]bool{}
	for _, step := range instance.Steps {
		to := elements[step.ElementID]
		if to == "" || step.State != ops.Active.String() {
			continue
		}
		if chosen[step.Key] = true; chosen[step.ScopeKey] { // an iteration moves with its multi-instance body
			continue
		}
		m, err := k.planMove(ctx, instance.Key, json.Number(strconv.FormatInt(step.Key, 10)), to)
		if err != nil {
			return nil, err
		}
		if open := m.open(k.doubtful(ctx, instance.Key)); len(open) > 0 {
			return nil, action.Conflict("exclude it by the filter, and move it alone with payhub instance move",
				"in instance %d, the move would leave %s behind, and it is unknown whether money moved there", instance.Key, strings.Join(open, ", "))
		}
		targets = append(targets, contract.ActionTarget{Instance: instance.Key, Token: step.Key, Element: step.ElementID})
	}
	return targets, nil
}

// moveInBatch moves one token. Unlike a single move, it does not follow a token that has left its element.
func (k *Kinds) moveInBatch(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	to, mark := a.Elements[t.Element], movedBy+strconv.FormatInt(t.Token, 10)
	err := k.Engine.MoveToken(ctx, t.Instance, t.Token, to, map[string]string{mark: a.ID})
	if err != nil && !action.IsTransient(err) { // an earlier attempt may have moved it
		var variables map[string]json.RawMessage
		view, failure := k.Engine.LookupInstance(ctx, t.Instance)
		if action.IsTransient(failure) {
			return contract.ActionItem{}, failure
		}
		if json.Unmarshal(view.Variables, &variables) == nil && string(variables[mark]) == strconv.Quote(a.ID) {
			err = nil
		}
	}
	if err != nil {
		return contract.ActionItem{}, err
	}
	return action.Succeeded("the token was moved from %s to %s", t.Element, to), nil
}
