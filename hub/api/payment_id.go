package api

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/payments/archive"
)

// apiReusedKey is the namespace in which the first id of a reused key leads to the key's current payment. A retry finds that payment
// there while the operations store is down.
const apiReusedKey = "key.reused"

// Archive lets callers read and refund the payments that have left the engine, and gives a key that is used again after that a new id.
// The default is none.
func Archive(old *archive.Archive) Option { return func(a *API) { a.archive = old } }

// identify sets the id of what a request starts.
func (a *API) identify(ctx context.Context, in *posted, api string) *Problem {
	first := transactionID(in.caller.ID, api, in.callerID)
	in.id = first
	movesMoney := api == apiRequest || slices.Contains(transferAPIs, api)
	if !movesMoney || in.callerID == "" {
		return nil
	}
	var err error
	if in.id, err = a.idFor(ctx, in.caller.ID, api, in.callerID); err != nil {
		return engineProblem(ctx, err, "")
	}
	in.reusedKey = in.id != first
	return nil
}

// idFor returns the id that a caller's key names now. The references at account systems and rails derive from the id, and they outlive
// the engine's record. So a key whose payment has expired names the next id.
func (a *API) idFor(ctx context.Context, tenantID, api, callerID string) (string, error) {
	first := transactionID(tenantID, api, callerID)
	use, err := a.archive.TryLatestUse(ctx, first)
	switch {
	case err != nil:
		return a.boundID(ctx, tenantID, first)
	case use.ID == "":
		return first, nil
	case !use.Expired:
		return use.ID, nil
	}
	// The engine keeps a payment for longer while its journal grows, for example by refunds.
	_, err = a.engine.Lookup(ctx, sdk.OnceKey{Tenant: tenantID, API: api, Key: use.ID})
	if errors.Is(err, sdk.ErrNotFound) {
		return archive.NextID(use.ID), nil
	}
	if errors.Is(err, sdk.ErrNotSupported) {
		return first, nil
	}
	return use.ID, err
}

// boundID returns the id of the payment that the engine has for a reused key, and otherwise the key's first id.
func (a *API) boundID(ctx context.Context, tenantID, first string) (string, error) {
	view, err := a.engine.Lookup(ctx, sdk.OnceKey{Tenant: tenantID, API: apiReusedKey, Key: first})
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
		return first, nil
	}
	if err != nil {
		return "", err
	}
	return callersOwn(view.Variables).TransactionID, nil
}

// bindReusedKey records in the engine which payment a reused key names.
func (a *API) bindReusedKey(ctx context.Context, in posted, started sdk.OnceKey) error {
	binder, able := a.engine.(interface {
		BindShared(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) ([]int64, error)
	})
	if !able {
		return nil
	}
	view, err := a.engine.Lookup(ctx, started)
	if err != nil {
		return err
	}
	key := sdk.OnceKey{Tenant: started.Tenant, API: apiReusedKey, Key: transactionID(started.Tenant, started.API, in.callerID)}
	_, err = binder.BindShared(ctx, key, view.Key)
	return err
}
