package late

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// whilePending is IN_DOUBT for an ABORTED payment whose success is still buffered, and otherwise sdk.ErrNotFound.
func whilePending(ctx context.Context, engine Engine, tenant, transactionID string, given contract.Status) (Outcome, error) {
	if given.State != contract.Aborted {
		return Outcome{}, sdk.ErrNotFound
	}
	message, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APIPending, Key: transactionID})
	if err != nil {
		return Outcome{}, err
	}
	var v struct {
		Inbound contract.InboundStatus `json:"inbound"`
	}
	if json.Unmarshal(message.Variables, &v) != nil || message.Ended || v.Inbound.Outcome != contract.InboxBuffered {
		return Outcome{}, sdk.ErrNotFound
	}
	now, _ := contract.AfterLate(given, message.Variables, nil)
	return Outcome{Status: now, Since: message.CreatedAt}, nil
}
