// Package pglock is an advisory lock on PostgreSQL with a lease. A plain advisory lock lasts as long as its connection, and the kernel
// of a frozen process keeps that open for ever.
//
// A holder that wakes up may run for a moment without the lock, so what it writes needs its own check for conflicts.
package pglock

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/platform/retry"
)

// Lease is how long the server keeps the lock of a silent holder.
const Lease = 10 * time.Second

// ErrNotHeld marks an error of taking or keeping the lock, as opposed to one of the work.
var ErrNotHeld = errors.New("the database lock is not held")

// Lock names a lock.
type Lock struct {
	// DB lends one connection for as long as the lock is held or awaited.
	DB *sql.DB
	// Key is an SQL expression for the lock's number.
	Key string
}

// Do waits for the lock and runs work, whose context ends if the lock is lost.
func (l Lock) Do(ctx context.Context, work func(context.Context) error) error {
	// The lock belongs to a transaction, which the server ends when it is idle. At this level it keeps no snapshot from vacuum.
	tx, err := l.DB.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelReadCommitted})
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNotHeld, err)
	}
	defer func() { _ = tx.Rollback() }() // the lock also ends with a broken connection
	if err := l.acquire(ctx, tx); err != nil {
		return fmt.Errorf("%w: %w", ErrNotHeld, err)
	}
	held, release := context.WithCancelCause(ctx)
	var renewing sync.WaitGroup
	defer renewing.Wait()
	defer release(nil)
	renewing.Go(func() {
		for retry.Sleep(held, Lease/5) {
			if _, err := l.try(held, tx); err != nil {
				release(fmt.Errorf("%w: %w", ErrNotHeld, err))
			}
		}
	})
	err = work(held)
	if lost := context.Cause(held); err != nil && errors.Is(lost, ErrNotHeld) {
		return lost
	}
	return err
}

func (l Lock) acquire(ctx context.Context, tx *sql.Tx) error {
	for range (retry.Backoff{Min: 10 * time.Millisecond, Max: 250 * time.Millisecond}).Attempts(ctx) {
		if held, err := l.try(ctx, tx); held || err != nil {
			return err
		}
	}
	return ctx.Err()
}

// try takes the lock if it is free, or renews its lease.
func (l Lock) try(ctx context.Context, tx *sql.Tx) (held bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, Lease/2)
	defer cancel()
	const query = `SELECT pg_try_advisory_xact_lock(%s) FROM set_config('idle_in_transaction_session_timeout', '%d', true)`
	err = tx.QueryRowContext(ctx, fmt.Sprintf(query, l.Key, Lease.Milliseconds())).Scan(&held)
	return held, err
}
