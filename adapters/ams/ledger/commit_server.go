package ledger

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/platform/pgpool"
)

// On PostgreSQL, nodes share the books by optimistic concurrency control. A node decides on a snapshot, which blocks no other node, and
// sends the result to post_changes in one statement. A node that freezes or loses power therefore holds no lock that a posting needs.

const (
	// callTimeout bounds connecting, the reads of one operation, and a commit. It exceeds the lock timeout of post_changes.
	callTimeout = 5 * time.Second
	// migrationTimeout leaves time to wait out the lease of a node that froze during its own migration.
	migrationTimeout = 30 * time.Second
	// maxConflicts bounds how often one operation is decided again within a call.
	maxConflicts = 8
)

// beginSnapshot has a timeout because an abandoned snapshot would hold back vacuum.
const beginSnapshot = `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL idle_in_transaction_session_timeout = '10s'`

// The two statements that commit. They do nothing in other books than the writer's, and have the server send its warning about a
// cancelled wait even if it is configured not to.
const (
	postStatement = `SELECT post_after_marks($2, $3), set_config('client_min_messages', 'warning', true) FROM ledger_identity WHERE id = $1`
	// A row lock is written to the log, so its commit waits for the standby. This kind blocks no other node.
	confirmStatement = postStatement + ` FOR KEY SHARE`
)

var (
	errWaitCancelled = errors.New("the wait for the synchronous standby was cancelled")
	errOtherBooks    = errors.New("the connection now leads to other books (a connection pooler needs pool_mode = session)")
)

// errConflict means that an operation was decided on an outdated view of the books, and has had no effect.
var errConflict = errors.New("a concurrent operation conflicts with this one")

// transactOnServer is transact for PostgreSQL.
func (w *writer) transactOnServer(requests []request, now time.Time) error {
	b := newBatch(w, now)
	err := w.failed
	if err == nil {
		b.prefetched, err = w.takeSnapshot(requests)
	}
	if err != nil { // the connection may have broken while it was idle
		if err = w.connect(context.Background()); err == nil {
			b.prefetched, err = w.takeSnapshot(requests)
		}
	}
	if err != nil {
		w.failed = err
		return fmt.Errorf("no connection to the books: %w", err)
	}
	err = decideAll(requests, b)
	if b.prefetched == nil {
		w.failed = w.call(`ROLLBACK`)
	}
	if err := errors.Join(err, w.failed); err != nil {
		return err
	}
	check, err := w.beginCheck(requests)
	if err != nil {
		return err
	}
	if err := w.writeAttributes(b.changes.Attributes); err != nil { // The commit that follows confirms that they are replicated.
		w.failed = err
		return err
	}
	return w.postChanges(b, check)
}

// takeSnapshot returns all the rows that the requests need, or else begins a transaction in which they can query.
func (w *writer) takeSnapshot(requests []request) (*prefetched, error) {
	if slices.ContainsFunc(requests, func(r request) bool { return r.barrier }) {
		if err := w.call(`SELECT post_changes('{}')`); err != nil {
			return nil, err
		}
	}
	if reads := readsOf(requests); reads != nil {
		if rows, err := w.prefetch(reads); rows != nil || err != nil {
			return rows, err
		}
	}
	return nil, w.call(beginSnapshot)
}

func decideAll(requests []request, b *batch) error {
	for _, r := range requests {
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		err := r.decide(ctx, b)
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}

// postChanges commits a batch. It returns nil only once the synchronous standbys, if any, have all that the batch has read and written.
func (w *writer) postChanges(b *batch, check markCheck) error {
	if len(b.changes.Operations) == 0 && len(b.touched) == 0 {
		return w.confirmReads(check)
	}
	for _, a := range b.touched {
		b.changes.Balances = append(b.changes.Balances, a.change())
	}
	argument, err := json.Marshal(b.changes)
	if err != nil {
		return err
	}
	switch err = w.commitOnServer(postStatement, check, string(argument)); {
	case err == nil, errors.Is(err, errUnexpected):
		return err
	case hasState(err, "40"): // a serialization failure, as for an account that another session has locked
		return fmt.Errorf("%w: %w: %w", errConflict, amscall.ErrAccountBusy, err)
	case hasState(err, "22", "23"): // a value out of range, or a constraint
		return fmt.Errorf("%w: %w", errConflict, err)
	case hasState(err, "54"): // a value is too large for an index
		return err
	}
	w.failed = fmt.Errorf("commit: %w", err)
	// The SQLSTATEs are those of a standby, a missing privilege and the lock timeout.
	if errors.Is(err, errOtherBooks) || hasState(err, "25006", "42", "55P03") {
		return w.failed
	}
	return uncertain{w.failed}
}

// confirmReads makes sure that what a batch has read survives a failover. A commit whose wait for the standby was cancelled is visible
// without being replicated. The log is replicated in order, so a later write that is confirmed proves it.
func (w *writer) confirmReads(check markCheck) error {
	err := w.commitOnServer(confirmStatement, check, nil)
	if err == nil || errors.Is(err, errUnexpected) {
		return err
	}
	w.failed = fmt.Errorf("confirm that the books are replicated: %w", err)
	return w.failed
}

// commitOnServer runs a statement that is a transaction of its own. changes is their JSON text, or nil.
func (w *writer) commitOnServer(statement string, check markCheck, changes any) error {
	expected, err := json.Marshal(check.Expectation)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	cancelled := w.store.server.cancelledWaits.Load()
	var result []byte
	// Scan returns only after the commit, and with its error.
	err = w.conn.QueryRowContext(ctx, statement, *w.identity.Load(), string(expected), changes).Scan(&result, new(string))
	if hasState(err, "42883") { // The function is missing, so the books were restored from before its migration.
		w.migrated = false
	}
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return errOtherBooks
	case err != nil:
		return err
	case w.store.server.cancelledWaits.Load() != cancelled:
		return errWaitCancelled
	}
	var observed Observation
	if err := json.Unmarshal(result, &observed); err != nil {
		return err
	}
	return check.end(observed)
}

// call has its own deadline, because a caller that gives up must not end its neighbours' transaction.
func (w *writer) call(statement string, args ...any) error {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	_, err := w.conn.ExecContext(ctx, statement, args...)
	return err
}

// misconfigured reports whether the owner, the pooler, the login, the database, the schema or a privilege is wrong. Waiting fixes none.
func misconfigured(err error) bool {
	return errors.Is(err, ErrOtherOwner) || errors.Is(err, pgpool.ErrSharedSessions) || hasState(err, "28", "3D", "3F", "42")
}

// hasState reports whether the server has responded with one of these SQLSTATE codes or classes.
func hasState(err error, prefixes ...string) bool {
	response, ok := errors.AsType[*pgconn.PgError](err)
	return ok && slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(response.Code, prefix) })
}
