package webhook

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/ops"
)

// Recover repeats the changes of webhooks that a store from before a restore has, and the engine lacks. It is idempotent.
func Recover(ctx context.Context, engine register.Engine, old *ops.Store) error {
	entries, err := old.WebhookChanges(ctx)
	if err != nil {
		return err
	}
	var recorded registry
	if err := recorded.fold(entries); err != nil {
		return err
	}
	for _, w := range recorded.webhooks {
		if err := recoverOne(ctx, engine, w); err != nil {
			return err
		}
	}
	return nil
}

func recoverOne(ctx context.Context, engine register.Engine, w webhook) error {
	for {
		current, err := readRegistry(ctx, engine, w.Tenant)
		if err != nil || !supersedes(w, current.find(w.ID)) {
			return err
		}
		if err := current.append(ctx, w); !errors.Is(err, sdk.ErrJournalMoved) {
			return err
		}
	}
}

// supersedes reports whether a recorded webhook replaces the engine's, which may be nil. A deletion on either side is final,
// and so is a disabling.
func supersedes(recorded webhook, current *webhook) bool {
	switch {
	case current == nil:
		return !recorded.Deleted
	case current.Deleted:
		return false
	case current.Disabled != "":
		return recorded.Deleted
	}
	return recorded.Deleted || recorded.Disabled != "" || recorded.ChangedAt.After(current.ChangedAt)
}
