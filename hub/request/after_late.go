package request

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Later is what a payment is after something came about it that had been given up.
type Later struct {
	contract.Status
	Since     time.Time // when that came
	SettledAt time.Time // when the payer was debited after all, or its money released; zero without
}

// AfterLate reads what became of a payment that a tenant had given up: a hold that it left may have been released, and a scheme may have said
// afterwards that the payee was paid. sdk.ErrNotFound when neither happened.
func AfterLate(ctx context.Context, engine Engine, tenant, transactionID string, given contract.Status) (Later, error) {
	released, none := afterRelease(ctx, engine, tenant, transactionID, given)
	if none == nil {
		given = released.Status
	} else if !errors.Is(none, sdk.ErrNotFound) {
		return Later{}, none
	}
	now, err := afterSuccess(ctx, engine, tenant, transactionID, given)
	if errors.Is(err, sdk.ErrNotFound) {
		return released, none
	}
	return now, err
}

// afterRelease is AfterLate by the payment's hold alone.
func afterRelease(ctx context.Context, engine Engine, tenant, transactionID string, given contract.Status) (Later, error) {
	if given.State != contract.InDoubt {
		return Later{}, sdk.ErrNotFound
	}
	check, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APIHoldCheck, Key: contract.Key(transactionID, contract.OpHold)})
	if err != nil {
		return Later{}, err
	}
	if now, changed := contract.AfterRelease(given, check.Variables); changed {
		return Later{Status: now, Since: check.CreatedAt, SettledAt: check.EndedAt}, nil
	}
	return Later{}, sdk.ErrNotFound
}

// afterSuccess is AfterLate by what the scheme said alone.
func afterSuccess(ctx context.Context, engine Engine, tenant, transactionID string, given contract.Status) (Later, error) {
	message, none := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APILate, Key: transactionID})
	if none != nil && !errors.Is(none, sdk.ErrNotFound) {
		return Later{}, none
	}
	settling, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APILateSettled, Key: transactionID})
	if err != nil && (none != nil || !errors.Is(err, sdk.ErrNotFound)) {
		return Later{}, err
	}
	now := Later{Since: message.CreatedAt}
	if none != nil { // the scheme was asked
		now.Since = settling.CreatedAt
	}
	if now.Status, _ = contract.AfterLate(given, message.Variables, settling.Variables); now.State == contract.Committed {
		now.SettledAt = settling.EndedAt
	}
	return now, nil
}
