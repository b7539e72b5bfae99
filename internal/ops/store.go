// Package ops is the operations store: what happened, in a form to list and search. It is filled
// from the engine's records by internal/ops/opsstore, some hundred milliseconds behind the log, and
// read by the operations API, the engine's REST API and the console. It decides nothing: whether a
// payment is done is read at the engine. It knows no HTTP.
package ops

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	"golang.org/x/sync/singleflight"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/payhub/payhub/internal/platform/gather"
	"github.com/payhub/payhub/internal/platform/periodic"
)

// ErrUnavailable means that the database gives no answer now; the text says why.
var ErrUnavailable = errors.New("operations store: the database is unavailable")

// ErrTooMuch means that a question would read too much.
var ErrTooMuch = errors.New("operations store: the query was aborted because it reads too many rows (filter by time, id or state)")

// The longest times that a question and a write may take. A server keeps them itself, and has a little longer to say so.
const (
	askTime    = 5 * time.Second
	writeTime  = time.Minute
	answerTime = 2 * time.Second
)

// Store is an open operations store. Its methods may be called from several goroutines.
type Store struct {
	database
	options options

	lock       sync.Mutex // one writer at a time
	writer     *sql.Conn  // nil before the first Apply, and after an error
	statements map[string]*sql.Stmt
	texts      map[string]string

	outlines outlineCache
	blocks   blockCodec
	queries  preparedQueries
	names    *gather.Reader[[]string, bool] // for lacksNames on a server

	sharedReads, sharedWrites *pipeline
	// node identifies this process among those that share a server.
	node string

	migrating singleflight.Group
	life      context.Context // ends when the store is closed
	migrated  atomic.Bool
	// lacksIndexes is true until a node has found or built those of serverIndexes.
	lacksIndexes atomic.Bool
	// began has times in ms since the epoch, each of which is 0 unless that work is under way.
	began struct{ migration, indexing atomic.Int64 }

	stop    context.CancelFunc // ends what runs beside
	running sync.WaitGroup
}

type options struct {
	retention time.Duration
	standby   string
	log       *slog.Logger
	jobs      *periodic.Runner
}

// Option changes how a store works.
type Option func(*options)

// Retention has instances, and all that is known of them, deleted some time after their end. Without it, or with 0, they are kept
// for ever.
func Retention(after time.Duration) Option { return func(o *options) { o.retention = after } }

// Log is where the store says what goes wrong beside its calls.
func Log(log *slog.Logger) Option { return func(o *options) { o.log = log } }

// Jobs makes the retention and the store's upkeep periodic jobs of a node.
func Jobs(runner *periodic.Runner) Option { return func(o *options) { o.jobs = runner } }

// Open opens the store at an address: the path of a SQLite file, which is made when necessary, or postgres://… . It is brought to
// this version's schema; at a server that happens when it first answers, so that a node starts without it. Close it.
func Open(ctx context.Context, address string, chosen ...Option) (s *Store, err error) {
	s = &Store{options: options{log: slog.New(slog.DiscardHandler)}, blocks: newBlockCodec()}
	s.names = gather.NewReader(s.haveNames)
	s.sharedReads, s.sharedWrites, s.node = gather.NewReader(s.readScripts), gather.NewReader(s.writeScripts), rand.Text()
	for _, choose := range chosen {
		choose(&s.options)
	}
	if isServer(address) {
		if s.database, err = openPostgres(address); err != nil {
			return nil, fmt.Errorf("operations store: %w", err)
		}
		if address := s.options.standby; address != "" {
			s.standby = &standby{turns: semaphore.NewWeighted(readers), log: s.options.log, now: time.Now}
			if s.standby.pool, err = s.openPool(address, askTime, readers); err != nil {
				return nil, errors.Join(fmt.Errorf("operations store's standby: %w", err), s.read.Close(), s.write.Close())
			}
		}
	} else {
		if s.database, err = openSQLite(ctx, address); err != nil {
			return nil, fmt.Errorf("operations store %s: %w", address, err)
		}
		s.migrated.Store(true)
	}
	s.life, s.stop = context.WithCancel(context.WithoutCancel(ctx))
	if !s.server {
		if err := s.migrateRows(ctx); err != nil {
			return nil, errors.Join(fmt.Errorf("operations store %s: %w", address, err), s.Close())
		}
	}
	if s.options.retention > 0 {
		jobs := cmp.Or(s.options.jobs, periodic.NewRunner(time.Now, s.options.log))
		s.running.Go(func() { jobs.Run(s.life, periodic.StoreRetention, s.retention()) })
	}
	if jobs := s.options.jobs; jobs != nil {
		if s.server {
			s.lacksIndexes.Store(true)
			s.running.Go(s.completeIndexes)
		}
		s.running.Go(func() { jobs.Run(s.life, periodic.StoreUpkeep, s.upkeep) })
	}
	return s, nil
}

// Close closes the store.
func (s *Store) Close() error {
	s.stop()
	s.running.Wait()
	s.lock.Lock()
	defer s.lock.Unlock()
	for _, prepared := range s.statements {
		prepared.Close()
	}
	if s.writer != nil {
		s.writer.Close()
	}
	var err error
	if s.standby != nil {
		err = s.standby.pool.Close()
	}
	return errors.Join(err, s.read.Close(), s.write.Close())
}

// migrationTimeout allows for a new index on years of payments.
const migrationTimeout = 6 * time.Hour

// ready makes sure that the schema and the rows are this version's. A migration outlasts the call that began it, or a large store
// would never finish.
func (s *Store) ready(ctx context.Context) error {
	if s.migrated.Load() {
		return nil
	}
	migrate := func() (any, error) {
		ctx, cancel := context.WithTimeout(s.life, migrationTimeout)
		defer cancel()
		s.began.migration.Store(time.Now().UnixMilli())
		defer s.began.migration.Store(0)
		if err := s.migrate(ctx); err != nil {
			return nil, err
		}
		if err := s.migrateRows(ctx); err != nil {
			return nil, err
		}
		s.migrated.Store(true)
		return nil, nil
	}
	select {
	case result := <-s.migrating.DoChan("", migrate):
		return result.Err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Progress is how far the store is in a partition.
type Progress struct {
	// Position is the position of the last record that is in the store.
	Position int64 `json:"position"`
	// Timestamp is when that record came to be, ms since the epoch.
	Timestamp int64 `json:"timestamp"`
}

// Progress tells how far the store is in a partition; zero before the first record.
func (s *Store) Progress(ctx context.Context, partition int32) (p Progress, err error) {
	err = s.one(ctx, "SELECT position, timestamp FROM positions WHERE partition = ?", []any{partition}, func(r row) error {
		return r.Scan(&p.Position, &p.Timestamp)
	})
	if errors.Is(err, ErrNotFound) {
		err = nil
	}
	return p, err
}

// each asks the database and visits every row of the answer.
func (s *Store) each(ctx context.Context, text string, args []any, visit func(row) error) error {
	return s.eachBy(ctx, s.queries.query, text, args, visit)
}

// eachBy is [Store.each] with another way to run the query.
func (s *Store) eachBy(ctx context.Context, run queryFunc, text string, args []any, visit func(row) error) error {
	longest := askTime
	if s.server {
		longest += answerTime
	}
	asking, cancel := context.WithTimeout(ctx, longest)
	defer cancel()
	if err := s.ready(asking); err != nil {
		return s.reason(ctx, asking, err)
	}
	if s.standby.serves(ctx) {
		var release func()
		run, release = s.standby.orPrimary(run)
		defer release()
	}
	text, args = s.limit(ctx, text, args)
	rows, err := run(asking, s.database, text, storableArgs(args))
	if err != nil {
		return s.reason(ctx, asking, err)
	}
	defer rows.Close()
	for rows.Next() {
		if err := visit(rows); err != nil {
			return err
		}
	}
	if err := rows.Err(); err != nil {
		return s.reason(ctx, asking, err)
	}
	return nil
}

// one reads the first row of an answer, or ErrNotFound.
func (s *Store) one(ctx context.Context, text string, args []any, visit func(row) error) error {
	found := false
	err := s.each(ctx, text, args, func(r row) error {
		if found {
			return nil
		}
		found = true
		return visit(r)
	})
	if err == nil && !found {
		return ErrNotFound
	}
	return err
}

// reason says why a question failed: the caller went away, it took too long, or the database has a problem.
func (s *Store) reason(ctx, asking context.Context, err error) error {
	var refused *pgconn.PgError
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.As(err, &refused) && refused.Code == queryCanceled, !s.server && errors.Is(asking.Err(), context.DeadlineExceeded):
		return ErrTooMuch
	}
	return fmt.Errorf("%w: %w", ErrUnavailable, err)
}

// queryCanceled is PostgreSQL's code for a statement that took longer than it may.
const queryCanceled = "57014"
