package ops

import (
	"context"
	"database/sql"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/lock"
	_ "modernc.org/sqlite" // registers the driver "sqlite", in pure Go

	"github.com/payhub/payhub/internal/platform/pglock"
	"github.com/payhub/payhub/internal/platform/pgmigrate"
	"github.com/payhub/payhub/internal/platform/pgpool"
)

//go:embed migrations/*/*.sql
var migrations embed.FS

// readers is the number of connections that read while one writes.
const readers = 4

// writers is the size of the pool that writes to a server. Locks, migrations and background work use it too.
const writers = 3

// Connections is the most connections that a store opens to PostgreSQL.
const Connections = readers + writers

// database is where the rows are: a SQLite file, or a PostgreSQL server.
type database struct {
	write *sql.DB
	read  *sql.DB
	// server says that it is a server: others may write into it too, it may be away, and each call of it takes a while.
	server bool
	// cancelledWaits counts how often a server has stopped waiting for its standby. It is nil for a file.
	cancelledWaits *atomic.Uint64
	// standby serves some reads of a server, and may be nil.
	standby *standby
}

// isServer tells whether an address is that of a server, not the path of a file.
func isServer(address string) bool {
	return strings.HasPrefix(address, "postgres://") || strings.HasPrefix(address, "postgresql://")
}

// sql writes a statement the way the database wants its parameters: $1, $2 … at a server.
func (d database) sql(text string) string {
	if !d.server {
		return text
	}
	var out strings.Builder
	for n := 1; ; n++ {
		before, after, found := strings.Cut(text, "?")
		out.WriteString(before)
		if !found {
			return out.String()
		}
		out.WriteString("$" + strconv.Itoa(n))
		text = after
	}
}

// openSQLite opens a file with one writer.
func openSQLite(ctx context.Context, file string) (d database, err error) {
	// secure_delete overwrites what retention deletes, which is personal data.
	if d.write, err = openFile(file, 1, "synchronous(FULL)", "secure_delete(ON)",
		"wal_autocheckpoint(4000)", "journal_size_limit(67108864)"); err != nil {
		return d, err
	}
	if err = d.migrate(ctx); err == nil {
		d.read, err = openFile(file, readers, "query_only(1)")
	}
	if err != nil {
		d.write.Close()
	}
	return d, err
}

// busyTimeout is how long a connection waits for a lock of the file.
const busyTimeout = "busy_timeout(10000)"

// openFile opens a pool of connections. The log of writes is kept beside the file (WAL), so that
// readers and the writer do not wait for each other.
func openFile(file string, connections int, pragmas ...string) (*sql.DB, error) {
	query := url.Values{"_pragma": append([]string{busyTimeout, "journal_mode(WAL)", "cache_size(-8000)", "temp_store(MEMORY)"}, pragmas...)}
	db, err := sql.Open("sqlite", "file:"+(&url.URL{Path: file}).EscapedPath()+"?"+query.Encode())
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	return db, nil
}

// openPostgres takes a server's address. It does not connect: the server may come later.
func openPostgres(address string) (d database, err error) {
	d.server, d.cancelledWaits = true, new(atomic.Uint64)
	if d.write, err = d.openPool(address, writeTime, writers); err != nil {
		return d, err
	}
	d.read, err = d.openPool(address, askTime, readers)
	return d, err
}

// abandoned are the server's settings for a node that is frozen, cut off or without power in the middle of a write: it keeps its
// partition's row from the next leader until the server gives the connection up, which by itself it does after hours. A node may be
// silent while it computes what to write. An address can name other values.
var abandoned = map[string]string{
	"idle_in_transaction_session_timeout": "10s",
	"tcp_keepalives_idle":                 "10", // seconds
	"tcp_keepalives_interval":             "5",
	"tcp_keepalives_count":                "3",
}

// openPool makes a pool of connections on which nothing takes longer than a time.
func (d database) openPool(address string, longest time.Duration, connections int) (*sql.DB, error) {
	c, settings, err := connection(address, longest)
	if err != nil {
		return nil, err
	}
	pgpool.CountCancelledWaits(c, d.cancelledWaits)
	prepare := func(ctx context.Context, conn *pgx.Conn) error {
		batch := &pgx.Batch{}
		for name, value := range settings {
			batch.Queue("SELECT set_config($1, $2, false)", name, value)
		}
		return conn.SendBatch(ctx, batch).Close()
	}
	return pgpool.Open(c, pgpool.Options{Connections: connections, IdleTime: 5 * time.Minute, Prepare: prepare}), nil
}

// connection says how a connection is made, and which settings it gets afterwards: PgBouncer rejects them as startup parameters.
func connection(address string, longest time.Duration) (c *pgx.ConnConfig, settings map[string]string, err error) {
	if c, err = pgx.ParseConfig(address); err != nil {
		return nil, nil, fmt.Errorf("the address cannot be read (write postgres://user:password@host:5432/database): %w", err)
	}
	if c.ConnectTimeout == 0 {
		c.ConnectTimeout = 5 * time.Second
	}
	c.RuntimeParams["application_name"] = "payhub operations"
	settings = maps.Clone(abandoned)
	settings["jit"] = "off" // Compiling a query of the tenant views takes longer than running it.
	for name, value := range c.RuntimeParams {
		if name != "application_name" && name != "options" && name != "client_encoding" && name != "search_path" { // pgpool sets the schema
			settings[name] = value
		}
	}
	settings["statement_timeout"] = strconv.FormatInt(longest.Milliseconds(), 10)
	for name := range settings {
		delete(c.RuntimeParams, name)
	}
	return c, settings, nil
}

// migrate brings the schema to this version. Several nodes may do so at once.
func (d database) migrate(ctx context.Context) error {
	folder := "migrations/sqlite"
	if d.server {
		folder = "migrations/postgres"
	}
	files, err := fs.Sub(migrations, folder)
	if err != nil {
		return err
	}
	if !d.server {
		provider, err := goose.NewProvider(goose.DialectSQLite3, d.write, files)
		if err == nil {
			_, err = provider.Up(ctx)
		}
		return err
	}
	provider, err := pgmigrate.NewProvider(d.write, files)
	if err != nil {
		return err
	}
	up := func(ctx context.Context) error {
		if err := pgmigrate.Up(ctx, provider); err != nil {
			return err
		}
		return d.indexNewStore(ctx)
	}
	if pending, err := provider.HasPending(ctx); err == nil && !pending {
		return nil
	}
	// Earlier releases take goose's own lock, which has this number and no lease.
	return pglock.Lock{DB: d.write, Key: strconv.FormatInt(lock.DefaultLockID, 10)}.Do(ctx, up)
}
