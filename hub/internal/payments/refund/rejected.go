package refund

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/payments/restored"
	"github.com/payhub/payhub/internal/payment"
)

// entryRejected is in the journal of a refund's request, and has the rejection that a restore has lost.
const entryRejected = "rejected before the restore"

// KeepRejection makes the check of an open refund reject it, as it did before a restore.
func KeepRejection(ctx context.Context, engine *sdk.Client, request int64, rejection payment.Rejection) error {
	_, _, err := engine.AppendJournal(ctx, sdk.Append{Instance: request, Name: entryRejected, Variables: rejection, Unique: true})
	return err
}

// KeptRejection returns what [KeepRejection] has stored for a refund, or nil. The caller must have waited for the recovery.
func KeptRejection(ctx context.Context, engine Engine, tenant, id string) (*payment.Rejection, error) {
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: apiRequest, Key: id})
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, nil
	}
	for _, e := range view.Journal {
		if e.Name == entryRejected {
			rejection := &payment.Rejection{}
			return rejection, json.Unmarshal(e.Variables, rejection)
		}
	}
	return nil, err
}

// checkRestore makes a refund wait for the recovery, because a backup lacks the refunds that came after it, and then returns its kept
// rejection. A hub that was never restored has none to read.
func checkRestore(ctx context.Context, b *Book, id string) (*payment.Rejection, error) {
	last, err := restored.Last(ctx, b.service.engine)
	if err != nil || last == (restored.Restore{}) {
		return nil, err
	}
	if err := last.Check(b.madeAt); err != nil {
		return nil, err
	}
	return KeptRejection(ctx, b.service.engine, b.tenant(), id)
}
