package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/auth"
)

// KeptFiles are the patterns of the files in engine.data that a backup lacks and a restored node needs: keys, secrets and ledgers.
var KeptFiles = []string{"audit.key", "audit-keys.json", "hub.key", "mojaloop-*.secret", "ledger-*.db", "ledger-*.db-wal"}

// ledgerFile is where a tenant's built-in ledger is kept unless it has a URL.
func ledgerFile(c *config.Loaded, tenant string) string {
	return filepath.Join(c.Engine.Data, "ledger-"+tenant+".db")
}

// checkRestoredLedgers fails the first start after a restore if a ledger's file is missing. The node would otherwise continue the
// restored payments on new, empty books.
func checkRestoredLedgers(c *config.Loaded, dev bool) error {
	if !c.HasRole("connectors") && !dev {
		return nil
	}
	if folder, err := os.Stat(c.Engine.Data); err != nil || !folder.IsDir() {
		return nil // nothing was restored, and the engine explains a folder that it cannot make
	}
	note, err := backup.ReadNote(c.Engine.Data)
	if err != nil || note == nil {
		return startFailure(err)
	}
	neverOpened := func(r backup.Restored) bool { return raftlog.Restored(c.Engine.Data, uint16(r.Partition)) }
	if !slices.ContainsFunc(note.Own, neverOpened) {
		return nil
	}
	if err := missingLedgers(c); err != nil {
		return failed("start", err.Error(), ledgerHint)
	}
	return nil
}

const ledgerHint = "copy each file with its -wal file from the old data folder; an empty file starts a tenant with empty books"

// CheckLedgerFiles returns an error if a restored node would not start for lack of a ledger's file.
func CheckLedgerFiles(c *config.Loaded) error {
	if err := missingLedgers(c); err != nil && c.HasRole("connectors") {
		return fmt.Errorf("%w (%s)", err, ledgerHint)
	}
	return nil
}

func missingLedgers(c *config.Loaded) error {
	var missing []string
	for _, t := range c.Hub.Tenants {
		if cmp.Or(t.AccountSystem.Kind, "ledger") != "ledger" || t.AccountSystem.URL != "" {
			continue
		}
		if _, err := os.Stat(ledgerFile(c, t.ID)); errors.Is(err, fs.ErrNotExist) {
			missing = append(missing, ledgerFile(c, t.ID))
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return errors.New("a backup has no ledgers, and the restored data folder lacks " + strings.Join(missing, ", "))
}

// expectsRecovery reports whether the settings say that a recovery follows a restore. An installation whose procedure has none must
// not wait for one.
func expectsRecovery(c config.Operations) bool {
	return c.PreviousStore != "" || slices.Contains(c.FourEyes, string(contract.ActionRecover))
}

// recoveryBarrier returns nil unless a recovery is expected.
func recoveryBarrier(h *Host) *restored.Barrier {
	if !expectsRecovery(h.Operations) {
		return nil
	}
	return restored.NewBarrier(h.Client)
}

// workerBarrier withholds the jobs of users' workers until the recovery, because their payment may have been cancelled. Money jobs go
// on: their workers wait by themselves, and the recovery is one of them.
type workerBarrier struct {
	barrier *restored.Barrier // nil unless a recovery is expected
}

func (w *workerBarrier) check(ctx context.Context, jobType string) error {
	if w.barrier == nil || auth.IsMoneyJob(jobType) {
		return nil
	}
	return w.barrier.Check(ctx, time.Time{})
}
