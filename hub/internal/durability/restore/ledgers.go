package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/ledgers"
	"github.com/payhub/payhub/internal/platform/failure"
)

const (
	ledgerHint = "put back each database, or each file with its -wal file; " +
		"an empty file, or any table in the schema, starts a tenant with empty books"
	// ledgerCheckTimeout bounds how long a database that is down delays a restored node.
	ledgerCheckTimeout = 3 * time.Second
)

// ReadNote returns nil unless the node opens ledgers, and a restore has made its data folder.
func ReadNote(c *config.Loaded, dev bool) (*backup.Note, error) {
	if !c.HasRole("connectors") && !dev {
		return nil, nil
	}
	if folder, err := os.Stat(c.Engine.Data); err != nil || !folder.IsDir() {
		return nil, nil // nothing was restored, and the engine explains a folder that it cannot make
	}
	return backup.ReadNote(c.Engine.Data)
}

// CheckFirstStart fails the first start after a restore if the ledger of a tenant in the node's file is missing. The node would
// otherwise continue the restored payments on new, empty books.
func CheckFirstStart(ctx context.Context, c *config.Loaded, dev bool) error {
	note, err := ReadNote(c, dev)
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

// CheckLedgers returns an error if a restored node would not start, or not pay, for lack of a ledger.
func CheckLedgers(ctx context.Context, c *config.Loaded) error {
	if !c.HasRole("connectors") {
		return nil
	}
	stored, err := storedTenants(ctx, c)
	if err != nil {
		return fmt.Errorf("the settings of payhub config apply: %w", err)
	}
	return CheckLedgersOf(ctx, c, slices.Concat(c.Hub.Tenants, stored))
}

// CheckLedgersOf returns an error that names the missing ledgers of some tenants.
func CheckLedgersOf(ctx context.Context, c *config.Loaded, tenants []tenant.Tenant) error {
	if err := missingLedgers(ctx, c, tenants); err != nil {
		return fmt.Errorf("%w (%s)", err, ledgerHint)
	}
	return nil
}

func missingLedgers(ctx context.Context, c *config.Loaded, tenants []tenant.Tenant) error {
	ctx, cancel := context.WithTimeout(ctx, ledgerCheckTimeout)
	defer cancel()
	var missing []string
	for _, t := range tenants {
		switch address := cmp.Or(t.AccountSystem.URL, ledgers.File(c, t.ID)); {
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
