package ledger

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/pressly/goose/v3"
	"modernc.org/sqlite" // registers the database/sql driver "sqlite", too
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/payhub/payhub/internal/platform/pglock"
	"github.com/payhub/payhub/internal/platform/pgmigrate"
)

// idleTime is how long an unused connection stays open. It is short, because all tenants and nodes share a server's connections, and
// each connection to a file has a page cache.
const idleTime = 2 * time.Second

// store is a kind of database that books can be kept in, at an address.
type store struct {
	migrations string // folder below migrations
	dialect    goose.Dialect
	// path is that of a SQLite file. server is nil for a file.
	path   string
	server *server
	// numbered says that parameters are $1, $2 …, not ?.
	numbered bool
	// remote says that the database is a server: a connection that broke can be made anew.
	remote bool
	// snapshot is the isolation in which a check sees one state.
	snapshot sql.IsolationLevel
	rules    []rule
}

// openStore finds the kind of database by its address: one that begins with postgres:// or postgresql://, or else the path of a
// SQLite file.
func openStore(address, owner string) (store, error) {
	if !strings.HasPrefix(address, "postgres://") && !strings.HasPrefix(address, "postgresql://") {
		return fileStore(address), nil
	}
	config, err := pgx.ParseConfig(address)
	return store{
		migrations: "postgres", dialect: goose.DialectPostgres, server: &server{config: config, owner: owner}, numbered: true, remote: true,
		snapshot: sql.LevelRepeatableRead, rules: postgresRules,
	}, err
}

func fileStore(path string) store {
	return store{migrations: "sqlite", dialect: goose.DialectSQLite3, path: path, rules: sqliteRules}
}

// openWrites returns the pool of the writer.
func (s store) openWrites() (*sql.DB, error) {
	if s.remote {
		return s.server.openWrites(), nil
	}
	db, err := sql.Open("sqlite", dsn(s.path, false))
	if err == nil {
		db.SetMaxIdleConns(0) // closes the connection that the writer releases
	}
	return db, err
}

// sql writes a statement the way the database wants its parameters.
func (s store) sql(text string) string {
	if !s.numbered {
		return text
	}
	var out strings.Builder
	n := 0
	for _, r := range text {
		if r != '?' {
			out.WriteRune(r)
			continue
		}
		n++
		out.WriteString("$" + strconv.Itoa(n))
	}
	return out.String()
}

// migrate brings the schema to this program's version.
func (s store) migrate(ctx context.Context, db *sql.DB) error {
	files, err := fs.Sub(migrations, "migrations/"+s.migrations)
	if err != nil {
		return err
	}
	if !s.remote {
		provider, err := goose.NewProvider(s.dialect, db, files)
		if err == nil {
			_, err = provider.Up(ctx)
		}
		return migrationFailure(err)
	}
	provider, err := pgmigrate.NewProvider(db, files)
	if err != nil {
		return err
	}
	up := func(ctx context.Context) error { return migrationFailure(pgmigrate.Up(ctx, provider)) }
	connecting, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if err := db.PingContext(connecting); err != nil {
		return err
	}
	ctx, cancel = context.WithTimeout(ctx, migrationTimeout)
	defer cancel()
	// goose's own lock does not cover the creation of its table of versions.
	return pglock.Lock{DB: db, Key: `hashtext(concat('payhub ledger ', current_schema()))`}.Do(ctx, up)
}

func migrationFailure(err error) error {
	if err != nil {
		return fmt.Errorf("migrate the books: %w", err)
	}
	return nil
}

// full says whether a commit failed for want of room alone, which leaves no doubt about what is on disk.
func full(err error) bool {
	cause := new(sqlite.Error)
	return errors.As(err, &cause) && cause.Code()&0xff == sqlite3.SQLITE_FULL
}

// reader asks the books outside the writer's transactions.
type reader struct {
	*sql.DB
	store    store
	prepared sync.Map // *sql.Stmt by query
}

func (s store) openReader(connections int) (*reader, error) {
	if s.remote {
		return &reader{DB: s.server.openPool(s.server.config, connections, s.server.checkOwner), store: s}, nil
	}
	db, err := sql.Open("sqlite", dsn(s.path, true))
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	db.SetConnMaxIdleTime(idleTime)
	return &reader{DB: db, store: s}, nil
}

// QueryContext is that of sql.DB, for every kind of database.
func (r *reader) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	return r.DB.QueryContext(ctx, r.store.sql(query), args...)
}

// QueryRowContext is that of sql.DB, for every kind of database. A query is prepared once: parsing it costs more than running it.
func (r *reader) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	prepared, known := r.prepared.Load(query)
	if !known {
		made, err := r.PrepareContext(ctx, r.store.sql(query))
		if err != nil {
			return r.DB.QueryRowContext(ctx, r.store.sql(query), args...) // the row tells what is wrong
		}
		if prepared, known = r.prepared.LoadOrStore(query, made); known {
			made.Close()
		}
	}
	return prepared.(*sql.Stmt).QueryRowContext(ctx, args...)
}

// dsn is the address of the books in a SQLite file. A commit is in the write-ahead log and fsynced before it returns
// (synchronous=FULL). Foreign keys stay off on the hot path: Check proves them.
func dsn(path string, readOnly bool) string {
	query := url.Values{"_pragma": {"busy_timeout(5000)", "journal_mode(WAL)", "synchronous(FULL)", "wal_autocheckpoint(4000)", "cache_size(-16000)"}}
	if readOnly {
		query["_pragma"] = []string{"busy_timeout(5000)", "query_only(1)"}
	}
	return (&url.URL{Scheme: "file", Opaque: (&url.URL{Path: path}).EscapedPath(), RawQuery: query.Encode()}).String()
}
