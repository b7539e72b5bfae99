package backoffice

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/payhub/payhub/hub/internal/operators/action/instances"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// TransferDetail is a payment with everything that is known about it.
type TransferDetail struct {
	ops.Transfer
	// Instances are those that work for it: its own, and those of the flows that it called.
	Instances []ops.Instance `json:"instances"`
	Incidents []ops.Incident `json:"incidents"`
	// Actions are what operators did about it.
	Actions []ops.Action `json:"actions"`
	// Products are as in /v1, of the caller's tenants.
	Products []public.Product `json:"products,omitempty"`
}

// showTransfer serves GET /api/v1/transfers/{id}.
func (a *transferAPI) showTransfer(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	d := TransferDetail{Incidents: []ops.Incident{}, Actions: []ops.Action{}}
	if d.Transfer, err = a.store.NamedTransfer(r.Context(), id); err != nil {
		return nil, err
	}
	if !d.Request && d.Details.Legs == nil && d.Details.Debit.Value != "" { // A list has only the legs that the hub has executed.
		d.Details.Legs = ops.LegsOf(r.Context(), d.Tenant, d.Payment)
	}
	recorded := d.Payment
	d.Products = ops.EffectsOf(r.Context(), &d.Transfer).Products
	if err := addSequels(r.Context(), a.store, &d.Transfer); err != nil {
		return nil, err
	}
	a.addReportedReturns(r.Context(), &d.Transfer, recorded)
	if d.Instances, d.Incidents, err = instances.Family(r.Context(), a.store, d.InstanceKey); err != nil {
		return nil, err
	}
	d.Actions, err = a.actionsAbout(r.Context(), d.TransactionID, d.Instances)
	return d, err
}

// addReportedReturns adds the returns that only the engine has. The page must work without the engine, so a failure is only logged.
func (a *transferAPI) addReportedReturns(ctx context.Context, t *ops.Transfer, recorded *payment.Payment) {
	if recorded == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	latest, err := a.payments.WithLateReturns(ctx, recorded)
	if err != nil {
		a.log.Warn("the open returns of a payment could not be read", "error", err)
		return
	}
	if latest != recorded {
		t.Details.Returns = payment.ReturnLines(latest)
	}
}

// actionsAbout gives what was done about a payment, newest first: to itself, and to an instance that works for it.
func (a *transferAPI) actionsAbout(ctx context.Context, id string, instances []ops.Instance) ([]ops.Action, error) {
	targets := []string{id}
	for _, i := range instances {
		targets = append(targets, strconv.FormatInt(i.Key, 10))
	}
	all := []ops.Action{}
	for _, target := range targets {
		found, err := a.store.Actions(ctx, ops.ActionFilter{Target: target}, ops.Page{})
		if err != nil {
			return nil, err
		}
		all = append(all, found.Items...)
	}
	slices.SortFunc(all, func(a, b ops.Action) int { return cmp.Compare(b.InstanceKey, a.InstanceKey) })
	return slices.CompactFunc(all, func(a, b ops.Action) bool { return a.InstanceKey == b.InstanceKey }), nil
}
