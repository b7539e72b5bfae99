package api

import (
	"cmp"
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/archive"
	"github.com/payhub/payhub/hub/tenant"
)

// paymentBehind returns the id of the transfer that has paid a tenant's request to pay, because the payee knows only the request's id.
// It returns any other id unchanged.
func paymentBehind(ctx context.Context, engine Engine, old *archive.Archive, payee tenant.Tenant, id string) (string, error) {
	if payee.Scheme != tenant.SchemeLocal { // the payer's institution names the transfer, and it could name any
		return id, nil
	}
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: payee.ID, API: apiRequest, Key: id})
	switch {
	case err == nil:
		return cmp.Or(contract.RequestStateOf(view.Variables).TransactionID, id), nil
	case errors.Is(err, sdk.ErrNotSupported):
		return id, nil
	case !errors.Is(err, sdk.ErrNotFound):
		return "", err
	}
	// A payment that the engine has is refunded without the store. The search for any other reports the store's failure.
	ctx, cancel := context.WithTimeout(ctx, archive.OptionalTimeout)
	defer cancel()
	request, err := old.Request(ctx, payee.ID, id)
	if err != nil || request.Details.Original != "" {
		return id, nil
	}
	return cmp.Or(request.Details.TransferID, id), nil
}
