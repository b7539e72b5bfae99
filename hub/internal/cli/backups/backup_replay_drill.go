package backups

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/durability/restore"
)

// prepareDrill points all that a replay writes into the drill's folder.
func (r *backupReplay) prepareDrill() error {
	if r.store != "" && r.store != "none" {
		return kit.Usage(replayName, "a drill builds its own operations store", "leave --store out, or give --store none to skip that")
	}
	if err := restore.MarkDrill(r.drill); err != nil {
		return kit.Usage(replayName, "--drill: "+err.Error(), "name a new folder")
	}
	r.to = filepath.Join(r.drill, "replay")
	if r.store == "" {
		r.store, r.tail = filepath.Join(r.drill, "operations.db"), filepath.Join(r.drill, "previous.db")
	}
	return nil
}

// restoreDrill makes the drill's folder the data folder of a single node.
func (r *backupReplay) restoreDrill(ctx context.Context, id int64) error {
	store, err := r.client.openStoreWith(replayName, r.to, r.identity)
	if err != nil {
		return err
	}
	target := backup.Target{Data: filepath.Clean(r.drill), Cleared: true, Size: 1, Factor: 1, By: whoami()}
	if _, err := backup.Restore(ctx, store, id, target, time.Now().UnixMilli()); err != nil {
		return backupFailure(replayName, err)
	}
	return os.RemoveAll(r.to)
}
