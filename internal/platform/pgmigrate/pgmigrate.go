// Package pgmigrate runs goose's migrations on PostgreSQL without stopping other sessions.
//
// ALTER TABLE waits for every reader of its table, such as pg_dump, and all later queries wait behind it. A migration therefore gives
// its lock up after a short time, and is tried again. One that has no transaction must be idempotent.
package pgmigrate

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/pressly/goose/v3"

	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	// lockTimeout is the longest that other sessions wait behind a migration that has not got its lock.
	lockTimeout      = 500 * time.Millisecond
	lockNotAvailable = "55P03"
)

// NewProvider returns a provider for [Up].
func NewProvider(db *sql.DB, files fs.FS) (*goose.Provider, error) {
	return goose.NewProvider(goose.DialectPostgres, db, files, goose.WithSessionLocker(timeoutSetter{}))
}

// timeoutSetter takes no lock. It is goose's only hook for the connection that runs the migrations.
type timeoutSetter struct{}

func (timeoutSetter) SessionLock(ctx context.Context, conn *sql.Conn) error {
	_, err := conn.ExecContext(ctx, fmt.Sprintf("SET lock_timeout = %d", lockTimeout.Milliseconds()))
	return err
}

func (timeoutSetter) SessionUnlock(ctx context.Context, conn *sql.Conn) error {
	_, err := conn.ExecContext(ctx, "RESET lock_timeout")
	return err
}

// Up applies the pending migrations, and repeats one that is blocked until ctx ends.
func Up(ctx context.Context, provider *goose.Provider) error {
	var blocked error
	for range (retry.Backoff{Min: lockTimeout, Max: 10 * time.Second}).Attempts(ctx) {
		_, err := provider.Up(ctx)
		if failure, ok := errors.AsType[*pgconn.PgError](err); !ok || failure.Code != lockNotAvailable {
			return err
		}
		blocked = fmt.Errorf("a long transaction, such as that of pg_dump, holds a table that a migration changes: %w", err)
	}
	return errors.Join(blocked, ctx.Err())
}
