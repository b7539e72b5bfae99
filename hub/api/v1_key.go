package api

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/intake"
)

// claimKey keeps a key of /v1 from also making a payment of another kind. Transfers, payouts and collections all start in the namespace
// of transfers, so they need no claim. A request to pay or a refund starts in its own, and first occupies the key in that one.
func (i v1Intake) claimKey(ctx context.Context, in posted, api string) *Problem {
	if p := i.api.identify(ctx, &in, apiTransfer); p != nil {
		return p
	}
	_, err := retryCreate(ctx, func() (bool, error) {
		_, created, err := i.api.engine.CreateOnce(ctx, intake.Claim(in.caller.ID, in.id, api))
		return created, err
	})
	switch {
	case errors.Is(err, sdk.ErrKeyReused):
		return keyReused(in.caller, err)
	case err != nil:
		return finalIfUndeployed(engineProblem(ctx, err, flows.PaymentRecord))
	}
	return nil
}
