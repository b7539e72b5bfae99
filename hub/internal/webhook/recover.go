package webhook

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/payments/register"
	"github.com/payhub/payhub/hub/ops"
)

// Recover repeats the creations, rotations and deletions that a store from before a restore has, and the engine lacks. It is idempotent.
func Recover(ctx context.Context, engine register.Engine, old *ops.Store) error {
	entries, err := ops.WebhookChanges(ctx, old)
	if err != nil {
		return err
	}
	var recorded registry
	if err := recorded.fold(entries); err != nil {
		return err
	}
	for _, w := range recorded.webhooks {
		current, err := readRegistry(ctx, engine, w.Tenant)
		if err == nil && supersedes(w, current.find(w.ID)) {
			err = current.Append(ctx, register.Pin(), sdk.Append{Name: ops.WebhookEntry, Variables: w})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// supersedes reports whether a recorded webhook replaces the engine's, which may be nil. A deletion on either side is final.
func supersedes(recorded webhook, current *webhook) bool {
	switch {
	case current == nil:
		return true
	case current.Deleted:
		return false
	}
	return recorded.Deleted || recorded.changedAt.After(current.changedAt)
}
