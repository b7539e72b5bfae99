package ledger

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"time"
)

// transactInFile is transact for SQLite, which locks the file from the first read to the commit.
func (w *writer) transactInFile(requests []request, now time.Time) error {
	if errors.Is(w.failed, errReleased) {
		if err := w.reopenFile(); err != nil {
			return fmt.Errorf("open the books again: %w", err)
		}
	}
	if w.failed != nil {
		return fmt.Errorf("the ledger stopped writing after a failed commit (check the disk, then restart): %w", w.failed)
	}
	check, err := w.beginCheck(requests)
	if err != nil {
		return err
	}
	ctx := context.Background() // a caller that gives up must not tear its neighbours' transaction
	if _, err := w.begin.ExecContext(ctx); err != nil {
		return fmt.Errorf("begin: %w", err)
	}
	if err := w.checkInFile(ctx, check); err != nil {
		return errors.Join(err, w.undo())
	}
	newest, err := w.runInFile(ctx, requests, now)
	if err != nil {
		return errors.Join(err, w.undo())
	}
	if _, err := w.end.ExecContext(ctx); err != nil {
		err = fmt.Errorf("commit: %w", err)
		undone := w.undo()
		if !full(err) || undone != nil {
			w.failed = err
		}
		return uncertain{err}
	}
	return check.end(Observation{Newest: newest})
}

var errReplaced = errors.New("the file now has other books (put it back, or restart the node)")

// reopenFile replaces a released connection. Unlike connect, it migrates nothing and keeps the identity, so that a file which was removed
// or replaced meanwhile gets no posting. After a failure, the next request tries again.
func (w *writer) reopenFile() (err error) {
	ctx := context.Background()
	if _, err := os.Stat(w.store.path); err != nil { // SQLite would create it
		return err
	}
	if w.conn, err = w.db.Conn(ctx); err != nil {
		return err
	}
	id, err := w.readIdentity(ctx)
	if err == nil && id != *w.identity.Load() {
		err = errReplaced
	}
	if err == nil {
		err = w.statements.prepare(ctx, w.conn, w.store)
	}
	if err != nil {
		return errors.Join(err, w.close())
	}
	w.failed = nil
	return nil
}

// runInFile writes the rows of each request before it decides the next one, and the accounts at the end. It returns the last
// operation in the books.
func (w *writer) runInFile(ctx context.Context, requests []request, now time.Time) (newest Mark, err error) {
	err = w.newest.QueryRowContext(ctx).Scan(&newest.Seq, &newest.Reference, &newest.At)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return Mark{}, fmt.Errorf("read the last operation: %w", err)
	}
	lastSeq := newest.Seq
	b := newBatch(w, now)
	for _, r := range requests {
		if err := r.decide(ctx, b); err != nil {
			return Mark{}, err
		}
		if err := w.writeRows(ctx, b.changes, lastSeq); err != nil {
			return Mark{}, fmt.Errorf("write the books: %w", err)
		}
		for _, o := range b.changes.Operations {
			newest = Mark{Seq: lastSeq + o.Seq, Reference: o.Reference, At: o.At}
		}
		b.changes = changes{}
	}
	for _, a := range b.touched {
		if _, err := w.setAccount.ExecContext(ctx, a.standing, a.balance.Minor, a.held.Minor, a.id); err != nil {
			return Mark{}, fmt.Errorf("write account %q: %w", a.id, err)
		}
	}
	return newest, nil
}

func (w *writer) writeRows(ctx context.Context, c changes, lastSeq int64) (err error) {
	write := func(statement *sql.Stmt, args ...any) {
		if err == nil {
			err = writeOneRow(ctx, statement, args)
		}
	}
	for _, a := range c.Accounts {
		write(w.addAccount, a.ID, a.Kind, a.Holder, a.Currency)
	}
	for _, a := range c.Aliases {
		write(w.addAlias, a.Type, a.Identifier, a.SubID, a.Account)
	}
	for _, o := range c.Operations {
		write(w.addOperation, lastSeq+o.Seq, o.Reference, o.Operation, o.Body, o.Code, o.Reason, o.Account, o.Amount, o.Currency, o.Target, o.At)
	}
	for _, h := range c.Holds {
		write(w.addHold, h.Reference, h.Account, h.Amount, h.Expires)
	}
	for _, h := range c.Ended {
		write(w.endHold, h.State, h.Booked, h.By, h.Reference)
	}
	for _, e := range c.Entries {
		write(w.addEntry, e.Account, lastSeq+e.Operation, e.Amount, e.Balance)
	}
	if err != nil {
		return err
	}
	return w.writeAttributes(c.Attributes)
}

func writeOneRow(ctx context.Context, statement *sql.Stmt, args []any) error {
	result, err := statement.ExecContext(ctx, args...)
	if err != nil {
		return err
	}
	rows, err := result.RowsAffected()
	if err == nil && rows != 1 {
		return fmt.Errorf("a statement changed %d rows, expected one", rows)
	}
	return err
}

// undo ends a transaction that must have no effect. SQLite ends some by itself (a full disk): then there is none to roll back, and
// a new one can begin. A connection that can do neither is not used again.
func (w *writer) undo() error {
	ctx := context.Background()
	_, err := w.conn.ExecContext(ctx, "ROLLBACK")
	if err == nil {
		return nil
	}
	if _, begun := w.begin.ExecContext(ctx); begun == nil {
		_, err = w.conn.ExecContext(ctx, "ROLLBACK")
	}
	if err != nil {
		w.failed = fmt.Errorf("roll back: %w", err)
	}
	return w.failed
}
