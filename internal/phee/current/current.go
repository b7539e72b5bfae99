// Package current reads a payment's status at the engine, including what happened after its flow ended, and makes the appends that
// depend on that status.
package current

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/late"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Engine finds instances by their idempotency keys; *sdk.Client is one.
type Engine = late.Engine

// Status is the status of a payment now: that of its own flow, changed by what came after its end. Since is zero if nothing did.
// tenant is the payer's, or the payee's of an incoming transfer.
func Status(ctx context.Context, engine Engine, tenant, transactionID string, view sdk.InstanceView) (late.Outcome, error) {
	p := observer.Of(view)
	own := late.Outcome{Status: p.Status()}
	mayChange := view.Ended && own.State != contract.Committed
	if p.Terms.Incoming {
		mayChange = own.State == contract.Committed // the scheme may have taken it back
	}
	if !mayChange || p.Legs != nil {
		return own, nil
	}
	now, err := late.Read(ctx, engine, tenant, transactionID, view, own.Status)
	if errors.Is(err, sdk.ErrNotFound) {
		own.Status = cmp.Or(p.Resolved, own.Status)
		return own, nil
	}
	return now, err
}

// Find reads a payment under the first of the namespaces that has it; sdk.ErrNotFound when none does.
func Find(ctx context.Context, engine Engine, tenant, transactionID string, apis []string) (sdk.InstanceView, error) {
	for _, api := range apis {
		if view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: api, Key: transactionID}); !errors.Is(err, sdk.ErrNotFound) {
			return view, err
		}
	}
	return sdk.InstanceView{}, sdk.ErrNotFound
}

// Creator starts instances once; *sdk.Client is one.
type Creator interface {
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
}

// firstCheckDelay is the first pause of a hold check, in seconds; it doubles up to an hour.
const firstCheckDelay = 60

// StartHoldCheck starts the check of a payment's hold, unless it was started before.
func StartHoldCheck(ctx context.Context, engine Creator, tenant, transactionID string, hold contract.ForgottenHold) (created bool, err error) {
	hash := sha256.Sum256([]byte(hold.HoldKey))
	_, created, err = engine.CreateOnce(ctx, sdk.Once{
		OnceKey: sdk.OnceKey{Tenant: tenant, API: contract.APIHoldCheck, Key: hold.HoldKey}, BodyHash: hash[:], ProcessID: contract.HoldCheck,
		Variables: contract.HoldCheckStart{Tenant: tenant, TransactionID: transactionID, RetryDelay: firstCheckDelay, Forgotten: hold},
	})
	if err != nil {
		return false, fmt.Errorf("start the check of hold %s: %w", hold.HoldKey, err)
	}
	return created, nil
}
