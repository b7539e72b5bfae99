package intake

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
)

// checkNotImported rejects the repeat of a request that Payment Hub EE has accepted, as Payment Hub EE does. Its database has neither the
// request nor its route, so the key counts for every body and every route.
func (s *Service) checkNotImported(ctx context.Context, e Envelope) error {
	earlier, err := s.Imports.ByRequestID(ctx, e.Tenant.ID, e.Key)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	reason := "Transaction already Exists: Payment Hub EE has used this key for the payment " + earlier.TransactionID
	return &ConflictError{Reason: reason, ID: earlier.TransactionID, Cause: sdk.ErrKeyReused}
}
