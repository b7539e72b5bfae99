package restore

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

	"github.com/jackc/pgx/v5"
	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/platform/failure"
)

const (
	ledgerHint = "put back each database, or each file with its -wal file; " +
		"an empty file, or any table in the schema, starts a tenant with empty books"
	// ledgerCheckTimeout bounds how long a database that is down delays a restored node.
	ledgerCheckTimeout = 3 * time.Second
)

// ledgerFile is where a tenant's built-in ledger is kept unless it has a URL.
func ledgerFile(c *config.Loaded, tenant string) string {
	return filepath.Join(c.Engine.Data, "ledger-"+tenant+".db")
}

// restoreNote returns nil unless the node opens ledgers, and a restore has made its data folder.
func restoreNote(c *config.Loaded, dev bool) (*backup.Note, error) {
	if !c.HasRole("connectors") && !dev {
		return nil, nil
	}
	if folder, err := os.Stat(c.Engine.Data); err != nil || !folder.IsDir() {
		return nil, nil // nothing was restored, and the engine explains a folder that it cannot make
	}
	return backup.ReadNote(c.Engine.Data)
}

// checkRestoredLedgers fails the first start after a restore if the ledger of a tenant in the node's file is missing. The node would
// otherwise continue the restored payments on new, empty books.
func checkRestoredLedgers(ctx context.Context, c *config.Loaded, dev bool) error {
	note, err := restoreNote(c, dev)
	if err != nil || note == nil {
		return failure.AtStart(err)
	}
	neverOpened := func(r backup.Restored) bool { return raftlog.Restored(c.Engine.Data, uint16(r.Partition)) }
	if !slices.ContainsFunc(note.Own, neverOpened) {
		return nil
	}
	if err := missingLedgers(ctx, c, c.Hub.Tenants); err != nil {
		return failure.New("start", err.Error(), ledgerHint)
	}
	return nil
}

// checkStoredLedgers does the same for stored settings, which only a running engine shows. It covers the tenants that were stored
// before the restore, also if the recovery has brought them back, until the node serves them.
func (f *follower) checkStoredLedgers(ctx context.Context, next *config.Loaded) error {
	note, err := restoreNote(next, f.root.dev)
	if err != nil || note == nil {
		return err
	}
	history, err := f.History(ctx)
	if err != nil {
		return err
	}
	beforeRestore := slices.DeleteFunc(history, func(v settings.Version) bool { return v.RequestedAt.UnixMilli() > note.At })
	earlier, err := f.read(ctx, beforeRestore.Latest())
	if err != nil {
		return err
	}
	current := f.current.Load()
	unchecked := slices.DeleteFunc(slices.Clone(next.Hub.Tenants), func(t tenant.Tenant) bool {
		return !earlier.HasTenant(t.ID) || current != nil && current.applied.HasTenant(t.ID)
	})
	if err := missingLedgers(ctx, next, unchecked); err != nil {
		return fmt.Errorf("%w (%s)", err, ledgerHint)
	}
	return nil
}

// CheckLedgers returns an error if a restored node would not start, or not pay, for lack of a ledger.
func CheckLedgers(ctx context.Context, c *config.Loaded) error {
	if !c.HasRole("connectors") {
		return nil
	}
	stored, err := storedTenants(ctx, c)
	if err != nil {
		return fmt.Errorf("the settings of payhub config apply: %w", err)
	}
	if err := missingLedgers(ctx, c, slices.Concat(c.Hub.Tenants, stored)); err != nil {
		return fmt.Errorf("%w (%s)", err, ledgerHint)
	}
	return nil
}

func missingLedgers(ctx context.Context, c *config.Loaded, tenants []tenant.Tenant) error {
	ctx, cancel := context.WithTimeout(ctx, ledgerCheckTimeout)
	defer cancel()
	var missing []string
	for _, t := range tenants {
		switch address := cmp.Or(t.AccountSystem.URL, ledgerFile(c, t.ID)); {
		case cmp.Or(t.AccountSystem.Kind, "ledger") != "ledger":
		case strings.Contains(address, "://"):
			if isEmptySchema(ctx, address) {
				missing = append(missing, "the tables of "+t.ID+" in its database") // The address may have a password.
			}
		default:
			if _, err := os.Stat(address); errors.Is(err, fs.ErrNotExist) {
				missing = append(missing, address)
			}
		}
	}
	if len(missing) == 0 {
		return nil
	}
	missing = slices.Compact(slices.Sorted(slices.Values(missing)))
	return errors.New("a backup has no ledgers, and the restored node lacks " + strings.Join(missing, ", "))
}

// isEmptySchema is false if the server does not respond, because a node starts without a ledger that is down.
func isEmptySchema(ctx context.Context, address string) bool {
	conn, err := pgx.Connect(ctx, address)
	if err != nil {
		return false
	}
	defer conn.Close(ctx)
	const query = `SELECT NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = ANY (current_schemas(false)))`
	var isEmpty bool
	return conn.QueryRow(ctx, query, pgx.QueryExecModeSimpleProtocol).Scan(&isEmpty) == nil && isEmpty
}
