package ledger

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/platform/gather"
)

// mostPerCommit bounds how many operations share a commit, and with it how long the first of them waits for the last.
const mostPerCommit = 256

// longestCommitPause bounds how long operations gather after a commit on a server, which costs as much as several operations do.
const longestCommitPause = 80 * time.Millisecond

// request is one operation on its way to the writer. run decides it on the books; it must not keep anything of the batch, and may
// be run again when its neighbours made the first try fail. done gets nil after the commit.
type request struct {
	run  func(*batch) error
	done chan error
	// barrier makes it wait for the commits that are under way on a server, and fail if that server takes no writes.
	barrier bool
	// reads is nil unless it is known beforehand what run may read.
	reads *readSet
	// exempt is true if it runs also while the witness has stopped the ledger.
	exempt bool
	state  *atomic.Int32
}

// The states of a request. The first of the writer and the caller moves it out of waiting, so a withdrawn request has no effect.
const (
	waiting int32 = iota
	started
	withdrawn
)

func newRequest(run func(*batch) error) request {
	return request{run: run, done: make(chan error, 1), state: new(atomic.Int32)}
}

// decide runs the request unless its caller has withdrawn it.
func (r request) decide(ctx context.Context, b *batch) error {
	r.state.CompareAndSwap(waiting, started)
	if r.state.Load() == withdrawn {
		return nil
	}
	b.ctx = ctx
	return r.run(b)
}

// uncertain marks an error after which nobody knows whether the commit is on disk.
type uncertain struct{ error }

// errReleased makes the next request connect again.
var errReleased = errors.New("the idle connection was closed")

// submit has the writer run an operation and waits until it is committed.
func submit[T any](ctx context.Context, l *Ledger, run func(*batch) (ams.Outcome[T], error)) ams.Outcome[T] {
	return enqueue(ctx, l, false, nil, run)
}

// query has the writer run a read after every write that has reached the books.
func query[T any](ctx context.Context, l *Ledger, reads *readSet, run func(*batch) (ams.Outcome[T], error)) ams.Outcome[T] {
	return enqueue(ctx, l, true, reads, run)
}

func enqueue[T any](ctx context.Context, l *Ledger, barrier bool, reads *readSet, run func(*batch) (ams.Outcome[T], error)) ams.Outcome[T] {
	exempt, err := l.admit(ctx)
	if err != nil {
		return ams.NotSent[T](err)
	}
	record := recordOf(ctx)
	var outcome ams.Outcome[T]
	var found bool // a posting that has been seen is never reported as not sent
	r := newRequest(func(b *batch) (err error) {
		now := b.now
		b.found, b.reposting = false, record != nil
		if b.reposting && !record.At.IsZero() {
			b.now = record.At
		}
		outcome, err = run(b)
		b.now = now
		found = found || b.found
		return err
	})
	r.barrier, r.reads, r.exempt = barrier, reads, exempt
	select {
	case <-l.stop:
		return ams.NotSent[T](ErrClosed)
	default:
	}
	select {
	case l.queue <- r:
	case <-l.stop:
		return ams.NotSent[T](ErrClosed)
	case <-ctx.Done():
		return ams.NotSent[T](context.Cause(ctx))
	}
	select {
	case err := <-r.done:
		var doubt uncertain
		switch {
		case err == nil:
			return outcome
		case found, errors.As(err, &doubt):
			return ams.Unknown[T](err)
		default:
			return ams.NotSent[T](err)
		}
	case <-ctx.Done():
		if r.state.CompareAndSwap(waiting, withdrawn) {
			return ams.NotSent[T](context.Cause(ctx))
		}
		return ams.Unknown[T](context.Cause(ctx))
	}
}

// writer is the one connection that writes, with its statements. Only the goroutine of Ledger.write uses it.
type writer struct {
	db    *sql.DB
	store store
	conn  *sql.Conn
	statements
	// failed is the first error that leaves the connection, or what it wrote, in doubt. In a file nothing is written or
	// acknowledged after it: what a failed fsync left in the page cache must never be built upon. A server knows what it has
	// committed, so there a new connection is made.
	failed   error
	migrated bool
	// identity is the id of the books at the last connection. Any goroutine may read it.
	identity atomic.Pointer[string]
	witness  atomic.Pointer[Witness]
}

func newWriter(ctx context.Context, db *sql.DB, store store) (*writer, error) {
	w := &writer{db: db, store: store}
	return w, w.connect(ctx)
}

// connect replaces the writer's connection. The first time, it migrates the books.
func (w *writer) connect(ctx context.Context) (err error) {
	defer func() { w.failed = err }()
	_ = w.close() // it is broken
	if !w.migrated {
		if err := w.store.migrate(ctx, w.db); err != nil {
			return err
		}
		w.migrated = true
	}
	if w.store.remote {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, callTimeout)
		defer cancel()
	}
	if w.conn, err = w.db.Conn(ctx); err != nil {
		return err
	}
	id, err := w.readIdentity(ctx)
	if err != nil {
		w.migrated = false // the books may have been restored from an older backup
		return err
	}
	if w.store.remote {
		if err := w.store.server.checkOwnerOn(ctx, w.conn); err != nil {
			return errors.Join(err, w.close())
		}
	}
	w.identity.Store(&id)
	return w.statements.prepare(ctx, w.conn, w.store)
}

func (w *writer) readIdentity(ctx context.Context) (id string, err error) {
	if err := w.conn.QueryRowContext(ctx, `SELECT id FROM ledger_identity`).Scan(&id); err != nil {
		return "", fmt.Errorf("read the id of the books: %w", err)
	}
	return id, nil
}

// release closes an idle connection. A file keeps one that has failed, because closing it would checkpoint pages that are in doubt.
func (w *writer) release() {
	if w.conn != nil && (w.store.remote || w.failed == nil) {
		_ = w.close() // every commit has been answered
		w.failed = errReleased
	}
}

func (w *writer) close() error {
	if w.conn == nil {
		return nil
	}
	err := errors.Join(w.statements.close(), w.conn.Close())
	w.conn, w.statements = nil, statements{}
	return err
}

// write is the writer's life: take what is waiting, commit it together, answer.
func (l *Ledger) write(w *writer) {
	defer func() { _ = w.close() }() // read-only by then: every commit has been answered
	batch := make([]request, 0, mostPerCommit)
	pacer := gather.Pacer{Longest: longestCommitPause}
	var pauseEnd time.Time
	var idle <-chan time.Time
	w.release() // A node opens all of its ledgers within idleTime.
	for {
		select {
		case r := <-l.queue:
			batch = append(batch[:0], r)
		case <-idle:
			w.release()
			continue
		case <-l.stop:
			return
		}
		batch = gather.Collect(batch, l.queue, pauseEnd)
		began := time.Now()
		w.commit(batch, l.now().UTC().Truncate(time.Millisecond))
		if w.store.remote {
			pauseEnd = time.Now().Add(pacer.Pause(len(batch), time.Since(began)))
		}
		idle = time.After(idleTime)
	}
}

// commit carries out requests in one transaction and responds to each. When one of them fails, each half is tried again, until that one
// fails alone.
func (w *writer) commit(requests []request, now time.Time) {
	err := w.transact(requests, now)
	retriable := err != nil && w.failed == nil && !errors.As(err, new(uncertain))
	if half := len(requests) / 2; retriable && half > 0 {
		w.commit(requests[:half], now)
		w.commit(requests[half:], now)
		return
	}
	for n := 0; n < maxConflicts && errors.Is(err, errConflict); n++ {
		err = w.transact(requests, now)
	}
	for _, r := range requests {
		r.done <- err
	}
}

// transact runs requests in one transaction. An error means that none of them has an effect, unless it is uncertain.
func (w *writer) transact(requests []request, now time.Time) error {
	if w.store.remote {
		return w.transactOnServer(requests, now)
	}
	return w.transactInFile(requests, now)
}
