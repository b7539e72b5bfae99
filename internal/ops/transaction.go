package ops

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/klauspost/compress/zstd"
)

// transaction writes what one Apply brings, all or nothing. After an error it does nothing more, and commit tells the error.
//
// What is written to a server travels together at the end: what each sees is the state before, apart from the row that claim locks.
type transaction struct {
	ctx   context.Context
	store *Store
	conn  *sql.Conn
	batch *pgx.Batch // nil for a file
	err   error
	// isAside is true on a borrowed connection. The transaction then uses nothing that the store's lock guards.
	isAside bool
	texts   map[string]string // the statements as a server wants them
	// merged has the rows of execRow that are not in the batch yet.
	merged []*mergedRows

	events  []PaymentEvent          // for writeEvents
	packers map[int64]*zstd.Encoder // for the instances whose histories are packed
	owners  map[int64]string        // the column owner for the instances of payments with legs
}

// A writer finds its rows by their keys. A plan that was cached while a table was small would scan it until the next ANALYZE.
const beginOnServer = "BEGIN; SET LOCAL enable_seqscan = off"

// begin starts a transaction; the caller holds the lock. The writer's connection stays open, and with it the statements that
// were prepared on it: parsing them costs more than running them. One that has broken since the last time is made anew.
func (s *Store) begin(ctx context.Context) (t *transaction, err error) {
	for range 2 {
		if s.writer == nil {
			if s.writer, err = s.write.Conn(ctx); err != nil {
				s.writer = nil
				return nil, err
			}
			s.statements, s.texts = map[string]*sql.Stmt{}, map[string]string{}
		}
		t = &transaction{ctx: ctx, store: s, conn: s.writer, texts: s.texts, owners: map[int64]string{}}
		t.packers = map[int64]*zstd.Encoder{}
		start := "BEGIN IMMEDIATE"
		if s.server {
			start, t.batch = beginOnServer, &pgx.Batch{}
		}
		if _, err = t.conn.ExecContext(ctx, start); err == nil {
			return t, nil
		}
		t.rollback()
	}
	return nil, err
}

// exec writes.
func (t *transaction) exec(text string, args ...any) {
	args = storableArgs(args)
	if t.batch != nil {
		t.queueRows()
		t.batch.Queue(t.numbered(text), args...)
		return
	}
	// The driver starts a goroutine for each statement that can be cancelled, so the context is checked between statements.
	t.fail(t.ctx.Err())
	if prepared := t.statement(text); prepared != nil {
		_, t.err = prepared.Exec(args...)
	}
}

// numbered is the text of a statement as a server wants it, made once.
func (t *transaction) numbered(text string) string {
	if made, ok := t.texts[text]; ok {
		return made
	}
	t.texts[text] = t.store.sql(text)
	return t.texts[text]
}

// statement prepares a text once; nil after an error.
func (t *transaction) statement(text string) *sql.Stmt {
	if t.err != nil {
		return nil
	}
	prepared := t.store.statements[text]
	if prepared == nil {
		if prepared, t.err = t.conn.PrepareContext(t.ctx, t.store.sql(text)); t.err != nil {
			return nil
		}
		t.store.statements[text] = prepared
	}
	return prepared
}

// each visits the rows of an answer.
func (t *transaction) each(text string, args []any, visit func(row) error) {
	rows, err := t.query(text, args)
	if err != nil {
		t.err = err
		return
	}
	defer rows.Close()
	for rows.Next() {
		if t.err = visit(rows); t.err != nil {
			return
		}
	}
	t.err = rows.Err()
}

func (t *transaction) query(text string, args []any) (*sql.Rows, error) {
	if t.isAside && t.err == nil {
		return t.conn.QueryContext(t.ctx, t.numbered(text), args...)
	}
	prepared := t.statement(text)
	if prepared == nil {
		return nil, t.err
	}
	return prepared.QueryContext(t.ctx, args...)
}

// flush has a server write what was written so far, so that the transaction sees it.
func (t *transaction) flush() {
	if t.err == nil && t.batch != nil {
		t.queueRows()
		t.err = t.conn.Raw(func(conn any) error { return conn.(*stdlib.Conn).Conn().SendBatch(t.ctx, t.batch).Close() })
		t.batch = &pgx.Batch{}
	}
}

// commit ends the transaction. After an error nothing of it is left.
func (t *transaction) commit() error {
	t.flush()
	switch {
	case t.err == nil && t.store.server:
		t.err = t.commitReplicated()
	case t.err == nil:
		_, t.err = t.conn.ExecContext(t.ctx, "COMMIT")
	case errors.Is(t.err, errRepeated) && t.store.server: // The standby may lack the earlier attempt.
		if _, t.err = t.conn.ExecContext(t.ctx, "ROLLBACK; BEGIN"); t.err == nil {
			t.err = t.commitReplicated()
		}
	}
	if t.err != nil {
		t.rollback()
	}
	return t.err
}

// rollback undoes the transaction. The connection is given up: what state it is in does not matter any more.
func (t *transaction) rollback() {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.ctx), 5*time.Second)
	defer cancel()
	_, _ = t.conn.ExecContext(ctx, "ROLLBACK") // there may be nothing to undo
	if t.isAside {
		return
	}
	for _, prepared := range t.store.statements {
		prepared.Close()
	}
	t.conn.Close()
	t.store.writer, t.store.statements = nil, nil
}

// storableArgs makes the texts among arguments storable, in place.
func storableArgs(args []any) []any {
	for i, arg := range args {
		if text, ok := arg.(string); ok {
			args[i] = storable(text)
		}
	}
	return args
}

// storable is a text that every database takes: valid UTF-8 without a zero byte.
func storable(text string) string {
	if !utf8.ValidString(text) { // many times faster than mending what is whole
		text = strings.ToValidUTF8(text, "\uFFFD")
	}
	if strings.IndexByte(text, 0) >= 0 {
		text = strings.ReplaceAll(text, "\x00", "\uFFFD")
	}
	return text
}

// indexBytes is how much text one index entry may hold. PostgreSQL rejects entries above 2,704 bytes.
const indexBytes = 2600

// indexable shortens a text that goes into an index with a number of text columns. The hash at its end keeps different
// texts apart. Without this one record would fail every transaction, and block the exporter for good.
func indexable(text string, columns int) string {
	text, limit := storable(text), indexBytes/columns
	if len(text) <= limit {
		return text
	}
	suffix := fmt.Sprintf("…%x", sha256.Sum256([]byte(text)))
	return strings.ToValidUTF8(text[:limit-len(suffix)], "") + suffix
}
