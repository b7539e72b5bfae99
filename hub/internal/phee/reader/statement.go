package reader

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/consent"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
)

// describeWithoutLegs completes the response for a request to pay, a refund's request, or the payment of a flow without legs.
func (a *API) describeWithoutLegs(ctx context.Context, key sdk.OnceKey, s intake.Seen, t *Transfer) (err error) {
	t.Exchange = exchangeOf(s.View.Variables)
	t.TransferDetails = detailsOf(journal.Translate(s.WithoutLegs, s.Status))
	t.Refunds, err = observedRefunds(ctx, a.engine, s.WithoutLegs.Refunds)
	if err != nil || key.API != apiRequest {
		return err
	}
	prompt, err := consent.OpenPrompt(ctx, a.engine, key, s.View)
	if prompt != nil {
		t.Authorization = &Authorization{RetriesLeft: prompt.RetriesLeft, Amount: prompt.Amount}
	}
	return err
}

func observedRefunds(ctx context.Context, engine Engine, refunds []observer.Refund) (states []RefundState, _ error) {
	for _, r := range refunds {
		status, err := current.RefundStatus(ctx, engine, r)
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		state, _ := channelState(status)
		states = append(states, RefundState{r.TransactionID, r.Amount, state})
	}
	return states, nil
}
