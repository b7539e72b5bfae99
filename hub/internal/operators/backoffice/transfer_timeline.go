package backoffice

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/timeline"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

// Timeline is the response of GET /api/v1/transfers/{id}/timeline.
type Timeline struct {
	Entries []timeline.Entry `json:"timeline,omitempty"`
	// FailedStarts are as in /v1. Only the staff of the flow's tenant get them.
	FailedStarts []public.FailedStart `json:"failedStarts,omitempty"`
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
	if facts.Webhooks, err = ops.DeliveriesOf(ctx, a.store, detail.Transfer, timeline.ChangeTimes(facts)); err != nil {
		return nil, err
	}
	var result Timeline
	if facts.Callbacks, err = a.callbackAttempts(ctx, detail.Transfer); err != nil {
		result.Incomplete = true
		a.log.Warn("the callbacks of a payment could not be read", "error", err)
	}
	result.Entries = timeline.Of(facts)
	if p := detail.Payment; p != nil && action.CheckTenant(ctx, p.Terms.Owner()) == nil {
		result.FailedStarts = public.Of(p, public.Viewer{Tenant: p.Terms.Owner()}).FailedStarts
	}
	if auth.Masked(ctx) {
		result.hideFreeText()
	}
	return result, nil
}

func (t *Timeline) hideFreeText() {
	for i := range t.Entries {
		t.Entries[i].Detail = ""
	}
	for i := range t.FailedStarts {
		t.FailedStarts[i].Failure.Message = ""
	}
}

// callbackAttempts returns none if the callbacks are another tenant's, or if the engine keeps none.
func (a *transferAPI) callbackAttempts(ctx context.Context, t ops.Transfer) (attempts []timeline.Callback, _ error) {
	if a.engine == nil {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	callbacks, err := a.callbacksOf(ctx, t)
	if errors.Is(err, errOtherTenant) || errors.Is(err, sdk.ErrNotSupported) {
		return nil, nil
	}
	for _, c := range callbacks {
		for _, attempt := range c.Attempts {
			attempts = append(attempts, timeline.Callback(attempt))
		}
	}
	return attempts, err
}
