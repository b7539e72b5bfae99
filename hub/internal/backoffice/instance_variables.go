package backoffice

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
)

// changed is the body of POST /api/v1/instances/{key}/variables.
type changed struct {
	why
	Variables          json.RawMessage `json:"variables"`
	ElementInstanceKey json.Number     `json:"elementInstanceKey"` // whose scope; the instance's without
}

// changeVariables serves POST /api/v1/instances/{key}/variables.
func (a *instanceActions) changeVariables(r *request) (any, error) {
	key, err := r.key("key", "an instance")
	if err != nil {
		return nil, err
	}
	var body changed
	if err := r.read(&body); err != nil {
		return nil, err
	}
	if err := object("variables", body.Variables); err != nil {
		return nil, err
	}
	instance, err := a.store.Instance(r.Context(), key)
	if err != nil {
		return nil, err
	}
	if instance.State != ops.Active {
		return nil, refuse(http.StatusConflict, "variables can be set only in an active instance", "instance %d is %s", key, instance.State)
	}
	p := plan{
		kind: contract.ActionSetVariables, reason: body.Reason, effect: "the variables are set; the flow uses the new values from its next step",
		targets: []contract.ActionTarget{{Instance: key}}, details: contract.ActionDetails{Variables: body.Variables},
	}
	if body.ElementInstanceKey != "" {
		if p.details.Scope, err = keyOf("elementInstanceKey", body.ElementInstanceKey); err != nil {
			return nil, err
		}
	}
	return a.perform(r, p)
}

// setVariables sets variables of an instance, or of an element instance in it.
func (a *instanceActions) setVariables(
	ctx context.Context, action contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	scope := t.Instance
	if action.Scope != 0 {
		scope = action.Scope
	}
	if item, err := a.changeable(ctx, scope); err != nil || !item.Done {
		return item, err
	}
	switch err := a.engine.SetVariables(ctx, scope, action.Variables); {
	case gone(err):
		return absent(failed("instance or element instance %d is no longer active", scope)), nil
	case status.Code(err) == codes.InvalidArgument: // e.g. the terms of a payment
		return failed("%s", status.Convert(err).Message()), nil
	case err != nil:
		return contract.ActionItem{}, err
	}
	return succeeded("the variables are set"), nil
}

// isInternal reports whether a process is one of the hub's own, such as a batch, a late posting or an operator action. Its variables
// are the hub's instructions, so no operator may set any of them. In a payment flow, the journal protects the terms.
func isInternal(process string) bool {
	flow, builtIn := flows.Find(process)
	return builtIn && !flow.Payment
}

// changeable is done for a scope whose variables may be set. The store knows the scope's process, and may be a little behind.
func (a *instanceActions) changeable(ctx context.Context, scope int64) (item contract.ActionItem, err error) {
	if a.store == nil {
		if len(a.fourEyes) > 0 {
			return failed("without an operations store the variables' owner is unknown, so an approval could be bypassed"), nil
		}
		return succeeded("no approval is required"), nil
	}
	item = absent(failed("instance or element instance %d was not found", scope))
	err = eventually(ctx, storeDelay, func(ctx context.Context) (bool, error) {
		process, err := ops.NewFinder(a.store).ProcessOf(ctx, scope)
		switch {
		case errors.Is(err, ops.ErrNotFound):
			return false, nil
		case process == ops.ActionProcess:
			item = failed("%d belongs to an operator action, which can be approved or refused but not changed", scope)
		case isInternal(process):
			item = failed("%d belongs to the hub's own process %s, whose variables cannot be changed", scope, process)
		default:
			item = succeeded("its variables may be set")
		}
		return true, err
	})
	return item, err
}
