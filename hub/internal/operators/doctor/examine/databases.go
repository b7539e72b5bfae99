package examine

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/hub/internal/execution/ledgers"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/internal/ops"
)

// readDatabases reads the PostgreSQL servers of the ledgers and of the operations store.
func (x Node) readDatabases(ctx context.Context, f *doctor.Facts) error {
	for _, t := range x.Hub.Tenants {
		books := x.Ledgers[t.ID]
		if books == nil || !strings.HasPrefix(t.AccountSystem.URL, "postgres") {
			continue
		}
		l, err := readDatabase(ctx, f, t.AccountSystem.URL, cmp.Or(t.AccountSystem.Connections, ledger.DefaultConnections))
		if err == nil {
			l.Identity, err = books.Identity(ctx)
		}
		if err != nil {
			return fmt.Errorf("the ledger of %s: %w", t.ID, err)
		}
		l.Tenant, l.Owner, l.StoredOwner = t.ID, ledgers.Owner(t), ledger.OwnerOf(books)
		f.Ledgers = append(f.Ledgers, l)
	}
	if x.Store == nil || !strings.HasPrefix(x.Operations.Store, "postgres") {
		return nil
	}
	_, _ = readDatabase(ctx, f, x.Operations.Store, ops.Connections) // the checks that query the store report its outage
	return nil
}

func (x Node) schemaWork(now time.Time) []doctor.Finding {
	if x.Store == nil {
		return nil
	}
	migratingSince, indexingSince := x.Store.SchemaWork()
	return doctor.SchemaWork(now, migratingSince, indexingSince)
}

func (x Node) unusableStandby(ctx context.Context) []doctor.Finding {
	if x.Store == nil {
		return nil
	}
	return doctor.Standby(x.Store.CheckStandby(ctx))
}

// readDatabase returns the durability settings of the server at an address, and adds a node's connections to that server's sum.
func readDatabase(ctx context.Context, f *doctor.Facts, address string, connections int) (l doctor.Ledger, err error) {
	const query = `SELECT current_setting('fsync'), current_setting('synchronous_commit'), current_setting('synchronous_standby_names'),
		(SELECT count(*) FROM pg_stat_replication),
		current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
			- coalesce(current_setting('reserved_connections', true)::int, 0)`
	settings, err := pgx.ParseConfig(address)
	if err != nil {
		return l, err
	}
	// PgBouncer rejects most startup parameters, and only these can change what is read.
	for name := range settings.RuntimeParams {
		if name != "options" && name != "synchronous_commit" {
			delete(settings.RuntimeParams, name)
		}
	}
	conn, err := pgx.ConnectConfig(ctx, settings)
	if err != nil {
		return l, err
	}
	defer func() { _ = conn.Close(ctx) }() // only a read was made
	server := doctor.Database{Address: net.JoinHostPort(settings.Host, strconv.Itoa(int(settings.Port))), PerNode: connections}
	row := conn.QueryRow(ctx, query, pgx.QueryExecModeExec)
	if err := row.Scan(&l.Fsync, &l.SynchronousCommit, &l.SynchronousStandby, &l.Standbys, &server.Available); err != nil {
		return l, err
	}
	if i := slices.IndexFunc(f.Databases, func(d doctor.Database) bool { return d.Address == server.Address }); i >= 0 {
		f.Databases[i].PerNode += connections
	} else {
		f.Databases = append(f.Databases, server)
	}
	return l, nil
}
