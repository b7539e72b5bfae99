// Package pgpool opens pools of PostgreSQL connections that use the schema in their address, also behind a pooler such as PgBouncer.
//
// A pooler may apply search_path as a startup parameter, reject it, or drop it silently. Each new connection is therefore checked, and
// gets the schema after connecting if it lacks it. Such a setting lasts only in session pooling, so any other mode is then an error.
package pgpool

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/payhub/payhub/internal/platform/deadpeer"
)

const searchPath = "search_path"

// ErrSharedSessions means that a pooler gives one server session to several clients, so that a schema cannot be set.
var ErrSharedSessions = errors.New("the connection pooler shares sessions between clients, so the search_path of the address would not " +
	"last (set pool_mode = session, or make that search_path the default of the database user)")

// Options configure a pool.
type Options struct {
	// Connections bounds the open connections. One that has been idle for IdleTime is closed.
	Connections int
	IdleTime    time.Duration
	// Prepare, unless nil, runs on each new connection once it has its schema.
	Prepare func(context.Context, *pgx.Conn) error
	// DefaultSchemaTable names a table of a client whose earlier releases did not notice a dropped search_path. See usesDefaultSchema.
	DefaultSchemaTable string
}

// Open returns a pool. It does not connect.
func Open(config *pgx.ConnConfig, options Options) *sql.DB {
	config = config.Copy()
	config.DialFunc = deadpeer.Watch(config.DialFunc, deadpeer.DatabaseLimit)
	plain := config.Copy()
	delete(plain.RuntimeParams, searchPath)
	db := sql.OpenDB(&connector{
		Connector: stdlib.GetConnector(*config), plain: stdlib.GetConnector(*plain), schema: Schema(config), options: options,
	})
	db.SetMaxOpenConns(options.Connections)
	db.SetMaxIdleConns(options.Connections)
	db.SetConnMaxIdleTime(options.IdleTime)
	return db
}

// Schema returns the search_path of an address, or "".
func Schema(config *pgx.ConnConfig) string { return config.RuntimeParams[searchPath] }

type connector struct {
	// Connector sends the schema as a startup parameter, and plain does not.
	driver.Connector
	plain   driver.Connector
	schema  string
	options Options

	// rejected is true once a pooler has rejected the parameter, and sessionMode once it has passed checkSessionMode.
	rejected, sessionMode atomic.Bool
}

// Connect implements driver.Connector.
func (c *connector) Connect(ctx context.Context) (driver.Conn, error) {
	opened, err := c.dial(ctx)
	if err != nil {
		c.sessionMode.Store(false) // the pooler may come back with other settings
		return nil, err
	}
	conn := opened.(*stdlib.Conn).Conn()
	err = c.setSchema(ctx, conn)
	if err == nil && c.options.Prepare != nil {
		err = c.options.Prepare(ctx, conn)
	}
	if err != nil {
		_ = opened.Close() // err has the cause
		return nil, err
	}
	return opened, nil
}

func (c *connector) dial(ctx context.Context) (driver.Conn, error) {
	if !c.rejected.Load() {
		conn, err := c.Connector.Connect(ctx)
		response, responded := errors.AsType[*pgconn.PgError](err)
		if !responded || !strings.Contains(response.Message, "startup parameter: "+searchPath) {
			return conn, err
		}
		c.rejected.Store(true)
	}
	return c.plain.Connect(ctx)
}

func (c *connector) setSchema(ctx context.Context, conn *pgx.Conn) error {
	if c.schema == "" {
		return nil
	}
	current, err := queryValue[string](ctx, conn, `SELECT current_setting('search_path')`)
	if err != nil || current == c.schema {
		return err
	}
	if stays, err := c.usesDefaultSchema(ctx, conn); stays || err != nil {
		return err
	}
	if err := c.checkSessionMode(ctx, conn); err != nil {
		return err
	}
	_, err = queryValue[string](ctx, conn, `SELECT set_config('search_path', $1, false)`, c.schema)
	return err
}

// checkSessionMode looks at the server processes behind two clients. In session pooling each keeps its own. In the other modes the
// pooler reuses the latest process, which both then see, or takes turns, so that one client sees several.
func (c *connector) checkSessionMode(ctx context.Context, conn *pgx.Conn) error {
	if c.sessionMode.Load() {
		return nil
	}
	opened, err := c.plain.Connect(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = opened.Close() }() // it has only read
	other := opened.(*stdlib.Conn).Conn()
	clients := map[int64]*pgx.Conn{} // by process
	for _, client := range []*pgx.Conn{conn, conn, other, other, conn, other, conn, conn, other, conn} {
		process, err := queryValue[int64](ctx, client, `SELECT pg_backend_pid()`)
		if err != nil {
			return fmt.Errorf("check the pooling mode: %w", err)
		}
		if earlier, seen := clients[process]; seen && earlier != client {
			return ErrSharedSessions
		}
		clients[process] = client
	}
	if len(clients) != 2 {
		return ErrSharedSessions
	}
	c.sessionMode.Store(true)
	return nil
}

// queryValue prepares no statement, so it works in every pooling mode.
func queryValue[T any](ctx context.Context, conn *pgx.Conn, query string, args ...any) (value T, err error) {
	err = conn.QueryRow(ctx, query, append([]any{pgx.QueryExecModeExec}, args...)...).Scan(&value)
	return value, err
}
