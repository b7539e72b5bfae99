package instances

import (
	"context"
	"encoding/json"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// VariableChange is the request of [Kinds.SetVariables].
type VariableChange struct {
	Reason    string          `json:"reason"`
	Instance  int64           `json:"-"`
	Variables json.RawMessage `json:"variables"`
	// ElementInstanceKey is the scope of the variables. It is empty for the instance's own.
	ElementInstanceKey json.Number `json:"elementInstanceKey"`
}

// SetVariables sets variables of an instance.
func (k *Kinds) SetVariables() action.Kind[VariableChange] {
	return action.Kind[VariableChange]{
		Rules: action.Rules{
			Name: contract.ActionSetVariables, Needs: auth.Repair, Approval: action.UnderMakerChecker, Restore: action.Lost, Moves: action.NoMoney,
		},
		Plan:   k.planVariableChange,
		Effect: action.Fixed("the variables are set; the flow uses the new values from its next step"),
		Run:    k.setVariables,
	}
}

func (k *Kinds) planVariableChange(ctx context.Context, _ action.Caller, r VariableChange) (plan action.Plan, err error) {
	if err := action.CheckVariables(r.Variables); err != nil {
		return plan, err
	}
	instance, err := k.Store.Instance(ctx, r.Instance)
	if err != nil {
		return plan, err
	}
	if instance.State != ops.Active {
		return plan, action.Conflict("variables can be set only in an active instance", "instance %d is %s", r.Instance, instance.State)
	}
	plan = action.Plan{
		Reason: r.Reason, Targets: []contract.ActionTarget{{Instance: r.Instance}}, Details: contract.ActionDetails{Variables: r.Variables},
	}
	if r.ElementInstanceKey != "" {
		plan.Details.Scope, err = action.ParseKey("elementInstanceKey", r.ElementInstanceKey)
	}
	return plan, err
}

// setVariables sets variables of an instance, or of an element instance in it.
func (k *Kinds) setVariables(
	ctx context.Context, a contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	scope := t.Instance
	if a.Scope != 0 {
		scope = a.Scope
	}
	if item, err := k.changeable(ctx, scope); err != nil || !item.Done {
		return item, err
	}
	switch err := k.Engine.SetVariables(ctx, scope, a.Variables); {
	case action.IsGone(err):
		return action.Gone(action.Failed("instance or element instance %d is no longer active", scope)), nil
	case status.Code(err) == codes.InvalidArgument: // e.g. the terms of a payment
		return action.Failed("%s", status.Convert(err).Message()), nil
	case err != nil:
		return contract.ActionItem{}, err
	}
	return action.Succeeded("the variables are set"), nil
}

// isInternal reports whether a process is one of the hub's own, such as a batch, a late posting or an operator action. Its variables
// are the hub's instructions, so no operator may set any of them. In a payment flow, the journal protects the terms.
func isInternal(process string) bool {
	flow, builtIn := flows.Find(process)
	return builtIn && !flow.Payment
}

// changeable is done for a scope whose variables may be set. The store knows the scope's process, and may be a little behind.
func (k *Kinds) changeable(ctx context.Context, scope int64) (item contract.ActionItem, err error) {
	if k.Store == nil {
		if k.MakerChecker {
			return action.Failed("without an operations store the variables' owner is unknown, so an approval could be bypassed"), nil
		}
		return action.Succeeded("no approval is required"), nil
	}
	item = action.Gone(action.Failed("instance or element instance %d was not found", scope))
	err = action.Poll(ctx, storeDelay, func(ctx context.Context) (bool, error) {
		process, err := ops.NewFinder(k.Store).ProcessOf(ctx, scope)
		switch {
		case errors.Is(err, ops.ErrNotFound):
			return false, nil
		case process == ops.ActionProcess:
			item = action.Failed("%d belongs to an operator action, which can be approved or refused but not changed", scope)
		case isInternal(process):
			item = action.Failed("%d belongs to the hub's own process %s, whose variables cannot be changed", scope, process)
		default:
			item = action.Succeeded("its variables may be set")
		}
		return true, err
	})
	return item, err
}
