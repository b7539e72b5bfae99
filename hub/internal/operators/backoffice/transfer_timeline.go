package backoffice

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/hub/internal/operators/timeline"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

// Timeline is the response of GET /api/v1/transfers/{id}/timeline.
type Timeline struct {
	Entries []timeline.Entry `json:"timeline,omitempty"`
	// FailedStarts and Products are as in /v1, of the caller's tenants.
	FailedStarts []public.FailedStart `json:"failedStarts,omitempty"`
	Products     []public.Product     `json:"products,omitempty"`
	// Incomplete is true if callbacks may be missing, because the engine could not be read.
	Incomplete bool `json:"incomplete,omitempty"`
}

// showTimeline goes through showTransfer, so that both have the same access rules.
func (a *transferAPI) showTimeline(r *request) (any, error) {
	shown, err := a.showTransfer(r)
	if err != nil {
		return nil, err
	}
	ctx, detail := r.Context(), shown.(TransferDetail)
	facts := timeline.Facts{Transfer: detail.Transfer, Incidents: detail.Incidents, Actions: detail.Actions}
	for _, instance := range detail.Instances {
		flow, err := timeline.ReadFlow(ctx, a.store, instance.Key)
		if err != nil {
			return nil, err
		}
		facts.Flows = append(facts.Flows, flow)
	}
	if facts.Sequels, err = a.sequelsOf(ctx, detail.Transfer); err != nil {
		return nil, err
	}
	facts.Rails = a.railsOf(ctx, detail.Transfer)
	if facts.Webhooks, err = a.store.DeliveriesOf(ctx, detail.Transfer, timeline.ChangeTimes(facts)); err != nil {
		return nil, err
	}
	if facts.Rejections, err = a.store.RejectionsAbout(ctx, detail.Transfer); err != nil {
		return nil, err
	}
	var result Timeline
	if facts.Callbacks, err = a.callbackAttempts(ctx, detail.Transfer); err != nil {
		result.Incomplete = true
		a.log.Warn("the callbacks of a payment could not be read", "error", err)
	}
	result.Entries = timeline.Of(facts)
	result.FailedStarts, result.Products = ops.EffectsOf(ctx, &detail.Transfer).FailedStarts, detail.Products
	if auth.Masked(ctx) {
		result.hideFreeText()
	}
	return result, nil
}

// sequelsOf returns those payments that draw on a payment or book its returns, and that the caller may see.
func (a *transferAPI) sequelsOf(ctx context.Context, t ops.Transfer) ([]ops.Transfer, error) {
	named, err := a.store.Transfers(ctx, ops.TransferFilter{Reference: t.TransactionID}, ops.Page{Limit: maxRefunds})
	if err != nil {
		return nil, err
	}
	sequels := slices.DeleteFunc(named.Items, func(s ops.Transfer) bool { return s.Details.Original != t.TransactionID })
	for _, r := range t.Details.Returns {
		isListed := slices.ContainsFunc(sequels, func(s ops.Transfer) bool { return s.TransactionID == r.TransactionID })
		if isListed || r.TransactionID == "" {
			continue
		}
		if booking, err := a.store.Transfer(ctx, r.TransactionID); err == nil {
			sequels = append(sequels, booking)
		} else if !errors.Is(err, ops.ErrNotFound) {
			return nil, err
		}
	}
	return sequels, nil
}

// railsOf returns the rails that a payment may still wait for.
func (a *transferAPI) railsOf(ctx context.Context, t ops.Transfer) map[string]timeline.Rail {
	if t.Payment == nil || t.Payment.Status().State.Final() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	rails := map[string]timeline.Rail{}
	for _, l := range t.Details.Legs {
		if on := a.rails.Find(l.Tenant, l.Rail); on != nil {
			can, _ := on.Capabilities(ctx) // A rail that is down still has its tenant's limits, which the executor then uses too.
			rails[l.Rail] = timeline.Rail{Capabilities: can, Paused: on.KnownToBePaused(ctx)}
		}
	}
	return rails
}

func (t *Timeline) hideFreeText() {
	for i := range t.Entries {
		t.Entries[i].Detail = ""
	}
	for i := range t.FailedStarts {
		t.FailedStarts[i].Failure.Message = ""
	}
}

// callbackAttempts returns none if the callbacks are another tenant's.
func (a *transferAPI) callbackAttempts(ctx context.Context, t ops.Transfer) (attempts []timeline.Callback, _ error) {
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	callbacks, err := a.callbacksOf(ctx, t)
	if errors.Is(err, errOtherTenant) {
		return nil, nil
	}
	for _, c := range callbacks {
		for _, attempt := range c.Attempts {
			attempts = append(attempts, timeline.Callback(attempt))
		}
	}
	return attempts, err
}
