package ops

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"golang.org/x/sync/semaphore"

	"github.com/payhub/payhub/internal/platform/retry"
)

// A query runs on the standby only once that has replayed all that the primary had committed when the query began. So a user never sees
// a payment go back to an earlier state, and a standby that lags or fails only moves the load to the primary.

const (
	// standbyWait bounds the time to connect and catch up. It is below answerTime, so the primary still gets all of askTime.
	standbyWait = time.Second
	// standbyPause is how long the primary gets all queries after that has failed.
	standbyPause = 10 * time.Second
	standbyPoll  = 5 * time.Millisecond
)

// storeIdentity is equal on a primary and its physical standbys, and differs for any other server, database or schema.
const storeIdentity = `(SELECT system_identifier FROM pg_control_system()) || ' ' || current_database() || ' ' ||
	coalesce(to_regclass('payments')::oid, 0)`

// Positions in the WAL are comparable only within a timeline. The name of a WAL file begins with that.
const (
	primaryPosition = `SELECT ` + storeIdentity + `, ('x' || left(pg_walfile_name(lsn), 8))::bit(32)::int, (lsn - '0/0')::bigint
		FROM pg_current_wal_flush_lsn() AS lsn`
	standbyPosition = `SELECT ` + storeIdentity + `, timeline_id, (pg_last_wal_replay_lsn() - '0/0')::bigint
		FROM pg_control_checkpoint() WHERE pg_is_in_recovery()`
)

// Standby names a physical standby of the store's server, for the reads that [PreferStandby] marks. An empty address names none.
func Standby(address string) Option { return func(o *options) { o.standby = address } }

type standbyKey struct{}

// PreferStandby lets the standby serve the reads with the returned context. It is for lists, reports and exports.
func PreferStandby(ctx context.Context) context.Context {
	return context.WithValue(ctx, standbyKey{}, true)
}

// standby is the pool of a server that serves reads in place of the primary.
type standby struct {
	pool *sql.DB
	// turns queues the queries before the pool, so that a wait for a busy connection does not count as a failure of the server.
	turns *semaphore.Weighted
	log   *slog.Logger
	now   func() time.Time
	// pausedUntil is in ms since the epoch.
	pausedUntil atomic.Int64
}

// serves reports whether a read should try the standby, which may be nil.
func (s *standby) serves(ctx context.Context) bool {
	return s != nil && ctx.Value(standbyKey{}) != nil && s.now().UnixMilli() >= s.pausedUntil.Load()
}

// orPrimary returns a way to run one query on the standby, or else by onPrimary. Call release after closing its rows.
func (s *standby) orPrimary(onPrimary queryFunc) (run queryFunc, release func()) {
	var conn *sql.Conn
	var hasTurn bool
	release = func() {
		if conn != nil {
			conn.Close()
		}
		if hasTurn {
			s.turns.Release(1)
		}
	}
	return func(ctx context.Context, primary database, text string, args []any) (rows *sql.Rows, err error) {
		if err := s.turns.Acquire(ctx, 1); err != nil {
			return nil, err
		}
		if hasTurn = true; !s.serves(ctx) { // An earlier query has found it down.
			return onPrimary(ctx, primary, text, args)
		}
		var wanted walPosition
		if err := wanted.read(primary.read.QueryRowContext(ctx, primaryPosition)); err != nil {
			return nil, err
		}
		conn, err = s.connectAt(ctx, wanted)
		if err == nil {
			rows, err = conn.QueryContext(ctx, primary.sql(text), append([]any{pgx.QueryExecModeCacheDescribe}, args...)...)
		}
		// A query that is too slow for the standby must not load the primary.
		rejected, isRejected := errors.AsType[*pgconn.PgError](err)
		if err == nil || isRejected && rejected.Code == queryCanceled || errors.Is(ctx.Err(), context.Canceled) {
			return rows, err
		}
		s.pause(err)
		return onPrimary(ctx, primary, text, args)
	}, release
}

// connectAt returns a connection to a standby that has reached a position. The address may lead to several, so only that connection is
// known to be current. The caller closes it unless it is nil.
func (s *standby) connectAt(ctx context.Context, wanted walPosition) (*sql.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, standbyWait)
	defer cancel()
	conn, err := s.pool.Conn(ctx)
	if err != nil {
		return nil, err
	}
	return conn, awaitReplay(ctx, conn, wanted)
}

// CheckStandby returns why a list could not read the standby now. It returns nil without one, and while the primary is down.
func (s *Store) CheckStandby(ctx context.Context) error {
	var wanted walPosition
	if s.standby == nil || s.one(forAllTenants(ctx), primaryPosition, nil, wanted.read) != nil {
		return nil
	}
	if err := s.standby.turns.Acquire(ctx, 1); err != nil {
		return fmt.Errorf("all %d connections are busy: %w", readers, err)
	}
	defer s.standby.turns.Release(1)
	conn, err := s.standby.connectAt(ctx, wanted)
	if conn != nil {
		conn.Close()
	}
	return err
}

func (s *standby) pause(cause error) {
	now := s.now()
	if before := s.pausedUntil.Swap(now.Add(standbyPause).UnixMilli()); before <= now.UnixMilli() {
		s.log.Warn("operations.standby cannot be used, so lists read the primary", "for", standbyPause.String(), "error", cause)
	}
}

// walPosition is how far a server is in the WAL of a store.
type walPosition struct {
	store           string
	timeline, bytes int64
}

func (p *walPosition) read(r row) error { return r.Scan(&p.store, &p.timeline, &p.bytes) }

// awaitReplay returns nil once a standby has reached a position of the primary.
func awaitReplay(ctx context.Context, conn *sql.Conn, wanted walPosition) error {
	for {
		var at walPosition
		switch err := at.read(conn.QueryRowContext(ctx, standbyPosition)); {
		case errors.Is(err, sql.ErrNoRows):
			return errors.New("the server is no standby")
		case err != nil:
			return fmt.Errorf("read its position in the WAL: %w", err)
		case at.store != wanted.store:
			return errors.New("it has another server's data, or another database or search_path than operations.store")
		case at.timeline != wanted.timeline:
			return fmt.Errorf("its last checkpoint is on timeline %d, and the primary is on %d", at.timeline, wanted.timeline)
		case at.bytes >= wanted.bytes:
			return nil
		case !retry.Sleep(ctx, standbyPoll):
			return fmt.Errorf("the standby is %d bytes of WAL behind", wanted.bytes-at.bytes)
		}
	}
}
