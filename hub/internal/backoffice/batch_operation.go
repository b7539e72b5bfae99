package backoffice

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
)

// headerReason carries the reason of a batch operation, for which Camunda's request bodies have no field.
const headerReason = "X-Reason"

// Migrator is implemented by an Engine that can migrate process instances.
type Migrator interface {
	// Migrate moves an instance to a process definition. elements has the target element id for each source element id.
	Migrate(ctx context.Context, instance, definition int64, elements map[string]string) error
}

// BatchOperation is an action on many process instances.
type BatchOperation struct {
	Kind      contract.ActionKind // cancel, retry, move or migrate
	Instances []int64
	Target    int64             // migrate: the process definition
	Elements  map[string]string // move, migrate: target by source element id
	// Request identifies what the caller asked for, apart from the instances that matched, so that a repeat is recognized.
	Request []byte
}

// StartBatchOperation starts an action with the permissions and approval of its kind, and returns its id. An error is a *Problem.
func (a *API) StartBatchOperation(r *http.Request, b BatchOperation) (id string, err error) {
	if id, err = a.startBatchOperation(r, b); err != nil {
		return "", a.problem(r, err)
	}
	return id, nil
}

func (a *API) startBatchOperation(request *http.Request, b BatchOperation) (string, error) {
	r, err := a.enter(request, permissionFor(b.Kind))
	if err != nil {
		return "", err
	}
	if a.engine == nil || a.store == nil {
		_, err := noActions(r)
		return "", err
	}
	action := contract.OperatorAction{Kind: b.Kind, By: r.actor, Targets: []contract.ActionTarget{}}
	if action.Reason, err = because(cmp.Or(r.Header.Get(headerReason), "batch operation")); err != nil {
		return "", err
	}
	if action.ID, err = r.actionID(); err != nil {
		return "", err
	}
	action.Target, action.Elements = b.Target, b.Elements
	if b.Kind == contract.ActionRetry {
		action.Retries = standardRetries
	}
	for _, key := range b.Instances {
		targets, err := a.targetsIn(r.Context(), b, key)
		if err != nil {
			return "", err
		}
		if action.Targets = append(action.Targets, targets...); len(action.Targets) > maxTargets {
			return "", wrong("this batch operation has more than %d items: narrow the filter", maxTargets)
		}
	}
	return action.ID, a.submit(r.Context(), action, b.Request)
}

// targetsIn lists what a batch operation acts on in one instance. It leaves the instances of actions alone, because moving or
// migrating one could skip its approval.
func (a *API) targetsIn(ctx context.Context, b BatchOperation, key int64) (targets []contract.ActionTarget, err error) {
	instance, err := a.store.Instance(ctx, key)
	switch {
	case err != nil || instance.ProcessID == ops.ActionProcess:
		return nil, err
	case b.Kind == contract.ActionMigrate && instance.DefinitionKey == b.Target:
		return nil, nil
	case b.Kind == contract.ActionMove:
		return a.tokensToMove(ctx, instance, b.Elements)
	case b.Kind != contract.ActionRetry:
		return []contract.ActionTarget{{Instance: key}}, nil
	}
	incidents, err := a.store.Incidents(ctx, ops.IncidentFilter{State: "OPEN", InstanceKey: key}, ops.Page{Limit: maxTargets})
	for _, i := range incidents.Items {
		targets = append(targets, contract.ActionTarget{Instance: key, Incident: i.Key, Job: i.JobKey})
	}
	return targets, err
}

// tokensToMove finds the tokens at the source elements. Only the move of a single payment can declare its money settled.
func (a *API) tokensToMove(ctx context.Context, instance ops.Instance, elements map[string]string) (targets []contract.ActionTarget, err error) {
	chosen := map[int64]bool{}
	for _, step := range instance.Steps {
		to := elements[step.ElementID]
		if to == "" || step.State != ops.Active.String() {
			continue
		}
		if chosen[step.Key] = true; chosen[step.ScopeKey] { // an iteration moves with its multi-instance body
			continue
		}
		m, err := a.subjects().instanceActions.planMove(ctx, instance.Key, json.Number(strconv.FormatInt(step.Key, 10)), to)
		if err != nil {
			return nil, err
		}
		if open := m.open(a.subjects().instanceActions.doubtful(ctx, instance.Key)); len(open) > 0 {
			return nil, refuse(http.StatusConflict, "exclude it by the filter, and move it alone with payhub instance move",
				"in instance %d, the move would leave %s behind, and it is unknown whether money moved there", instance.Key, strings.Join(open, ", "))
		}
		targets = append(targets, contract.ActionTarget{Instance: instance.Key, Token: step.Key, Element: step.ElementID})
	}
	return targets, nil
}

// moveInBatch moves one token. Unlike a single move, it does not follow a token that has left its element.
func (a *API) moveInBatch(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	to, mark := action.Elements[t.Element], movedBy+strconv.FormatInt(t.Token, 10)
	err := a.engine.MoveToken(ctx, t.Instance, t.Token, to, map[string]string{mark: action.ID})
	if err != nil && !passing(err) { // an earlier attempt may have moved it
		var variables map[string]json.RawMessage
		view, failure := a.engine.LookupInstance(ctx, t.Instance)
		if passing(failure) {
			return contract.ActionItem{}, failure
		}
		if json.Unmarshal(view.Variables, &variables) == nil && string(variables[mark]) == strconv.Quote(action.ID) {
			err = nil
		}
	}
	if err != nil {
		return contract.ActionItem{}, err
	}
	return succeeded("the token was moved from %s to %s", t.Element, to), nil
}

// migrate migrates one instance, unless an earlier attempt has done so: repeating the plan could map elements a second time.
func (a *API) migrate(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	engine, ok := a.engine.(Migrator)
	if !ok {
		return failed("this engine cannot migrate instances"), nil
	}
	view, err := a.engine.LookupInstance(ctx, t.Instance)
	switch {
	case gone(err) || err == nil && view.Ended:
		return absent(failed("the instance has ended")), nil
	case err == nil && view.DefinitionKey != action.Target:
		err = engine.Migrate(ctx, t.Instance, action.Target, action.Elements)
	}
	if err != nil {
		return contract.ActionItem{}, err
	}
	return succeeded("the instance runs on process definition %d", action.Target), nil
}
