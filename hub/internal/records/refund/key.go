package refund

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment/journal"
)

// apiRefundCaller is the namespace of callers' own ids for refunds. A refund's idempotency key derives from its payment instead.
const apiRefundCaller = "refund.caller"

// ClaimKey binds a caller's id to a refund that has started. It returns sdk.ErrKeyReused if the id belongs to another refund, and
// does nothing for a refund that has no idempotency key.
func ClaimKey(ctx context.Context, engine Engine, tenant, callerID, refundID string) error {
	if callerID == "" {
		return nil
	}
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: apiRequest, Key: refundID})
	if err == nil {
		err = engine.Bind(ctx, sdk.OnceKey{Tenant: tenant, API: apiRefundCaller, Key: callerID}, view.Key)
	}
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	return err
}

// ByKey returns the transaction id of the refund that a caller's id belongs to. It is empty if there is none.
func ByKey(ctx context.Context, engine Engine, tenant, callerID string) (string, error) {
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: apiRefundCaller, Key: callerID})
	if errors.Is(err, sdk.ErrNotFound) {
		return "", nil
	}
	return journal.Read(view).Terms.TransactionID, err
}
