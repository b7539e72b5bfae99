package v1

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// stopRepeats keeps the flow of a failed collection from trying it again. It fails if a repeat has collected the money, or may still.
func (h payments) stopRepeats(ctx context.Context, viewer public.Viewer, p found, operator string) (_ found, err error) {
	hasSeries := payment.MayRepeat(p.Payment) || len(p.Flow.Repeats) > 0
	if !hasSeries || p.Status().State != contract.Aborted {
		return p, nil
	}
	if !p.Flow.Ended {
		// A repeat reads this entry before it is sent, so one that the next read does not find will never be sent.
		unwanted := sdk.Append{Instance: p.view.Key, Name: payment.EntryUnwanted, Variables: struct{}{}, Unique: true}
		if _, _, err := h.Engine.AppendJournal(ctx, unwanted); err != nil {
			return p, err
		}
		if err := cancelInstance(ctx, h.Engine, p.view.Key); err != nil {
			return p, err
		}
		if p, err = h.find.byKey(ctx, p.key); err != nil {
			return p, err
		}
	}
	for _, id := range p.Flow.Repeats {
		repeat, err := h.find.byID(ctx, viewer, id)
		if problem, ok := errors.AsType[*rest.Problem](err); ok && problem.Code == rest.NotFound {
			continue
		}
		if err == nil {
			repeat, err = h.stop(ctx, viewer, repeat, operator)
		}
		if problem, ok := errors.AsType[*rest.Problem](err); ok && problem.Code == rest.InvalidState {
			return p, rest.Errorf(rest.InvalidState, "no further repeat follows, but the repeat %s is %s, and cannot be cancelled",
				id, repeat.Status().State)
		}
		if err != nil {
			return p, err
		}
	}
	return p, nil
}
