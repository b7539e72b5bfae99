// Package late reads what became of a payment after its flow had ended. That is in other instances of the engine: the check of its hold, a
// message that came late, and the flow that made the books agree. Callers, refunds and schemes are all told by this one reading.
package late

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Engine finds instances by their idempotency keys; *sdk.Client is one.
type Engine interface {
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
}

// Binder is an [Engine] that also makes further keys lead to an instance.
type Binder interface {
	Engine
	Bind(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) error
}

// Outcome is what a payment is after something came about it that had been given up.
type Outcome struct {
	contract.Status
	Since     time.Time // when that came
	SettledAt time.Time // when the payer was debited after all, or its money released; zero without
	// Charge is what the payer's account system debited by itself beside a late booking.
	Charge contract.Amount
}

// Read reads what became of a payment that a tenant had given up: a hold that it left may have been released, an operator may have
// decided it, and a scheme may have said afterwards that the payee was paid. sdk.ErrNotFound when nothing happened.
func Read(ctx context.Context, engine Engine, tenant, transactionID string, view sdk.InstanceView, given contract.Status) (Outcome, error) {
	released, none := afterRelease(ctx, engine, tenant, transactionID, given)
	if errors.Is(none, sdk.ErrNotFound) {
		released, none = afterDecision(ctx, engine, view, given)
	}
	if none == nil {
		given = released.Status
	} else if !errors.Is(none, sdk.ErrNotFound) {
		return Outcome{}, none
	}
	// Read first: the message gets its key as a late success before it stops being pending.
	if now, err := whilePending(ctx, engine, tenant, transactionID, given); !errors.Is(err, sdk.ErrNotFound) {
		return now, err
	}
	now, err := afterSuccess(ctx, engine, tenant, transactionID, given)
	if errors.Is(err, sdk.ErrNotFound) {
		return released, none
	}
	return now, err
}

// afterRelease is Read by the payment's hold alone.
func afterRelease(ctx context.Context, engine Engine, tenant, transactionID string, given contract.Status) (Outcome, error) {
	if given.State != contract.InDoubt {
		return Outcome{}, sdk.ErrNotFound
	}
	check, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APIHoldCheck, Key: contract.Key(transactionID, contract.OpHold)})
	if err != nil {
		return Outcome{}, err
	}
	if now, changed := contract.AfterRelease(given, check.Variables); changed {
		return Outcome{Status: now, Since: check.CreatedAt, SettledAt: check.EndedAt}, nil
	}
	return Outcome{}, sdk.ErrNotFound
}

// afterSuccess is Read by what the scheme said alone.
func afterSuccess(ctx context.Context, engine Engine, tenant, transactionID string, given contract.Status) (Outcome, error) {
	message, none := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APILate, Key: transactionID})
	if none != nil && !errors.Is(none, sdk.ErrNotFound) {
		return Outcome{}, none
	}
	settling, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APILateSettled, Key: transactionID})
	if err != nil && (none != nil || !errors.Is(err, sdk.ErrNotFound)) {
		return Outcome{}, err
	}
	now := Outcome{Since: message.CreatedAt}
	if none != nil { // the scheme was asked
		now.Since = settling.CreatedAt
	}
	if now.Status, _ = contract.AfterLate(given, message.Variables, settling.Variables); now.State == contract.Committed {
		now.SettledAt, now.Charge = settling.EndedAt, observer.LateCharge(settling.Variables)
	}
	return now, nil
}
