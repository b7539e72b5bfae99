package instances

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// Cancellation is the request of [Kinds.Cancel]. It selects instances by their keys, or by what they have in common.
type Cancellation struct {
	Reason string        `json:"reason"`
	Keys   []json.Number `json:"processInstanceKeys"`
	Filter *struct {
		ProcessID string `json:"processDefinitionId"`
		State     string `json:"state"` // ACTIVE or INCIDENT
	} `json:"filter"`
}

// Cancel ends instances where they stand. The settlement then completes or unwinds a payment.
func (k *Kinds) Cancel() action.Kind[Cancellation] {
	return action.Kind[Cancellation]{
		Rules: action.Rules{
			Name: contract.ActionCancel, Needs: auth.Repair, Approval: action.IfListed, Restore: action.Reapplied, Moves: action.NoMoney,
			Interruptible: true,
		},
		Plan:   k.planCancellation,
		Effect: k.cancellationEffect,
		Run:    k.cancel,
	}
}

// planCancellation leaves out the instances that have ended or that end with a parent. If it is the only one, it says why.
func (k *Kinds) planCancellation(ctx context.Context, _ action.Caller, r Cancellation) (action.Plan, error) {
	keys, err := k.selectInstances(ctx, r)
	if err != nil {
		return action.Plan{}, err
	}
	plan := action.Plan{Reason: r.Reason}
	for _, key := range keys {
		instance, err := k.Store.Instance(ctx, key)
		if err != nil {
			return plan, err
		}
		obstacle := whyNotCancellable(instance)
		if obstacle != nil && len(keys) == 1 {
			return plan, obstacle
		}
		if obstacle == nil {
			plan.Targets = append(plan.Targets, contract.ActionTarget{Instance: key})
		}
	}
	return plan, nil
}

func whyNotCancellable(i ops.Instance) error {
	switch {
	case i.ProcessID == contract.PaymentSettlement && i.ParentKey != 0:
		return action.Conflict("decide or retry the payment instead",
			"instance %d settles a payment, and would start again until the payment is final", i.Key)
	case i.ParentKey != 0:
		return action.Conflict(fmt.Sprintf("cancel instance %d instead", i.ParentKey),
			"instance %d is a called instance and ends with its parent", i.Key)
	case i.State != ops.Active:
		return action.Conflict("no action is needed", "instance %d is already %s", i.Key, i.State)
	}
	return nil
}

func (k *Kinds) selectInstances(ctx context.Context, r Cancellation) (keys []int64, err error) {
	switch {
	case (len(r.Keys) == 0) == (r.Filter == nil):
		return nil, action.Invalid("set either processInstanceKeys or filter")
	case len(r.Keys) > action.MaxTargets:
		return nil, action.Unprocessable("split the request", "the request has more than %d instances", action.MaxTargets)
	case r.Filter == nil:
		for _, n := range r.Keys {
			key, err := action.ParseKey("processInstanceKeys", n)
			if err != nil {
				return nil, err
			}
			keys = append(keys, key)
		}
		return keys, nil
	case r.Filter.State != "ACTIVE" && r.Filter.State != "INCIDENT":
		return nil, action.Invalid("filter.state must be ACTIVE or INCIDENT: others have ended")
	}
	filter := ops.InstanceFilter{State: r.Filter.State, ProcessID: r.Filter.ProcessID}
	found, err := k.Store.Instances(ctx, filter, ops.Page{Limit: action.MaxTargets})
	if err == nil && found.Next != "" {
		err = action.Unprocessable("narrow the filter, or split the request", "the filter matches more than %d instances", action.MaxTargets)
	}
	for _, i := range found.Items {
		keys = append(keys, i.Key)
	}
	return keys, err
}

// What cancelling does to a payment.
const (
	cancelledWithLegs = "the settlement completes the payment if the payee was paid or money has arrived " +
		"from a rail, and returns the payer's money otherwise"
	cancelledReleased = "in a released flow, a payment without a hold is aborted, and any other is in doubt until the hold check books or " +
		"releases its hold"
)

// cancellationEffect is more exact for one instance. It never fails, because an operator must be able to cancel while the store is down.
func (k *Kinds) cancellationEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	general := action.Describe("the flows are stopped; %s; %s", cancelledWithLegs, cancelledReleased)
	if len(a.Targets) != 1 || k.Store == nil {
		return general, nil
	}
	ctx, cancel := context.WithTimeout(ctx, storeDelay)
	defer cancel()
	key := a.Targets[0].Instance
	if instance, err := k.Store.Instance(ctx, key); err == nil && instance.ProcessID == ops.BatchProcess {
		return action.Describe("rows that have not started are not paid, nor those that wait to be sent; payments in progress continue"), nil
	}
	switch t, err := payments.OfInstance(ctx, k.Store, key); {
	case err != nil:
		return general, nil
	case t.Payment.CheckAdjustable() == nil:
		return action.Describe("the flow is stopped, and no money is lost; %s", cancelledWithLegs), nil
	}
	return action.Describe("the flow is stopped; %s", cancelledReleased), nil
}

// cancel ends an instance, and the waiting rows of a batch with it.
func (k *Kinds) cancel(ctx context.Context, _ contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	item := action.Succeeded("the flow is cancelled")
	if err := k.Engine.Cancel(ctx, t.Instance); action.IsGone(err) {
		item = action.Gone(action.Succeeded("the flow has ended"))
	} else if err != nil {
		return contract.ActionItem{}, err
	}
	view, err := k.Engine.LookupInstance(ctx, t.Instance)
	switch {
	case action.IsGone(err):
		return item, nil
	case err != nil:
		return contract.ActionItem{}, err
	case item.Gone && view.Completed:
		return action.Gone(action.Failed("the flow had already completed")), nil
	}
	if err := batch.StopRows(ctx, k.Engine, view); err != nil {
		return contract.ActionItem{}, err
	}
	if view.ProcessID == ops.BatchProcess && !item.Gone {
		item.Detail = "no further row is sent; rows that were sent are not stopped unless their rail cancels them"
	}
	return item, nil
}
