package backoffice

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/ops"
)

// instanceActions cancels and repairs process instances.
type instanceActions struct {
	store    *ops.Store
	engine   Engine
	gate     Gate
	fourEyes []contract.ActionKind
	perform  performFunc
}

// cancelInstance serves POST /api/v1/instances/{key}/cancel.
func (a *instanceActions) cancelInstance(r *request) (any, error) {
	key, err := r.key("key", "an instance")
	if err != nil {
		return nil, err
	}
	var body why
	if err := r.read(&body); err != nil {
		return nil, err
	}
	return a.cancelAll(r, body.Reason, []int64{key})
}

// manyInstances is the body of POST /api/v1/instances/cancel: which ones, by their keys or by what they have in common.
type manyInstances struct {
	why
	Keys   []json.Number `json:"processInstanceKeys"`
	Filter *struct {
		ProcessID string `json:"processDefinitionId"`
		State     string `json:"state"` // ACTIVE or INCIDENT
	} `json:"filter"`
}

// cancelInstances serves POST /api/v1/instances/cancel: many at once, with a result for each.
func (a *instanceActions) cancelInstances(r *request) (any, error) {
	var body manyInstances
	if err := r.read(&body); err != nil {
		return nil, err
	}
	var keys []int64
	switch {
	case (len(body.Keys) == 0) == (body.Filter == nil):
		return nil, wrong("set either processInstanceKeys or filter")
	case len(body.Keys) > maxTargets:
		return nil, refuse(http.StatusUnprocessableEntity, "split the request", "the request has more than %d instances", maxTargets)
	case body.Filter == nil:
		for _, n := range body.Keys {
			key, err := keyOf("processInstanceKeys", n)
			if err != nil {
				return nil, err
			}
			keys = append(keys, key)
		}
		return a.cancelAll(r, body.Reason, keys)
	case body.Filter.State != "ACTIVE" && body.Filter.State != "INCIDENT":
		return nil, wrong("filter.state must be ACTIVE or INCIDENT: others have ended")
	}
	found, err := a.store.Instances(r.Context(), ops.InstanceFilter{State: body.Filter.State, ProcessID: body.Filter.ProcessID}, ops.Page{Limit: maxTargets})
	if err != nil {
		return nil, err
	}
	if found.Next != "" {
		return nil, refuse(http.StatusUnprocessableEntity, "narrow the filter, or split the request", "the filter matches more than %d instances", maxTargets)
	}
	for _, i := range found.Items {
		keys = append(keys, i.Key)
	}
	return a.cancelAll(r, body.Reason, keys)
}

// What cancelling does to a payment.
const (
	cancelledWithLegs = "the settlement completes the payment if the payee was paid or money has arrived " +
		"from a rail, and returns the payer's money otherwise"
	cancelledReleased = "in a released flow, a payment without a hold is aborted, and any other is in doubt until the hold check books or " +
		"releases its hold"
)

// cancelEffect says what cancelling one instance does, or returns otherwise if the instance is no payment.
func (a *instanceActions) cancelEffect(ctx context.Context, key int64, otherwise string) string {
	t, err := transferOf(ctx, a.store, key)
	switch {
	case err != nil:
		return otherwise
	case t.Payment != nil:
		return "the flow is stopped, and no money is lost; " + cancelledWithLegs
	}
	return "the flow is stopped; " + cancelledReleased
}

// cancelAll cancels instances that run, as the engine says. What is started by another instance ends with it alone.
func (a *instanceActions) cancelAll(r *request, reason string, keys []int64) (any, error) {
	effect := "the flows are stopped; " + cancelledWithLegs + "; " + cancelledReleased
	p := plan{kind: contract.ActionCancel, reason: reason, effect: effect}
	for _, key := range keys {
		instance, err := a.store.Instance(r.Context(), key)
		switch {
		case err != nil:
			return nil, err
		case instance.ProcessID == contract.PaymentSettlement && instance.ParentKey != 0 && len(keys) == 1:
			return nil, refuse(http.StatusConflict, "decide or retry the payment instead",
				"instance %d settles a payment, and would start again until the payment is final", key)
		case instance.ParentKey != 0 && len(keys) == 1:
			return nil, refuse(http.StatusConflict, fmt.Sprintf("cancel instance %d instead", instance.ParentKey), "instance %d is a called instance and ends with its parent", key)
		case instance.State != ops.Active && len(keys) == 1:
			return nil, refuse(http.StatusConflict, "no action is needed", "instance %d is already %s", key, instance.State)
		case instance.State == ops.Active && instance.ParentKey == 0:
			p.targets = append(p.targets, contract.ActionTarget{Instance: key})
			if instance.ProcessID == ops.BatchProcess && len(keys) == 1 {
				p.effect = "rows that have not started are not paid, nor those that wait to be sent; payments in progress continue"
			} else if len(keys) == 1 {
				p.effect = a.cancelEffect(r.Context(), key, p.effect)
			}
		}
	}
	return a.perform(r, p)
}

// cancel ends an instance, and the waiting rows of a batch with it.
func (a *instanceActions) cancel(ctx context.Context, t contract.ActionTarget) (contract.ActionItem, error) {
	item := succeeded("the flow is cancelled")
	if err := a.engine.Cancel(ctx, t.Instance); gone(err) {
		item = absent(succeeded("the flow has ended"))
	} else if err != nil {
		return contract.ActionItem{}, err
	}
	view, err := a.engine.LookupInstance(ctx, t.Instance)
	switch {
	case gone(err), errors.Is(err, sdk.ErrNotSupported): // a plain Zeebe cannot be asked
		return item, nil
	case err != nil:
		return contract.ActionItem{}, err
	case item.Gone && view.Completed:
		return absent(failed("the flow had already completed")), nil
	}
	if err := batch.StopRows(ctx, a.engine, view); err != nil {
		return contract.ActionItem{}, err
	}
	if view.ProcessID == ops.BatchProcess && !item.Gone {
		item.Detail = "no further row is sent; rows that were sent are not stopped unless their rail cancels them"
	}
	return item, nil
}
