package current

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Dismissed reports whether an operator closed a payment's late success without a posting, because it was settled outside payhub.
// That never holds for Mojaloop: a committed transfer is final there, and the dismissed message may have had a false fulfilment.
func Dismissed(ctx context.Context, engine Engine, tenant, transactionID string) (bool, error) {
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APILate, Key: transactionID})
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	var message struct {
		Message contract.Inbound       `json:"message"`
		Inbound contract.InboundStatus `json:"inbound"`
	}
	if err == nil {
		err = json.Unmarshal(view.Variables, &message)
	}
	if err != nil || message.Inbound.Resolved.IsZero() || message.Message.Channel == contract.ChannelMojaloop {
		return false, err
	}
	if _, err = engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APILateSettled, Key: transactionID}); errors.Is(err, sdk.ErrNotFound) {
		return true, nil
	}
	return false, err
}
