package ops

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"reflect"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/payhub/payhub/internal/platform/gather"
)

// The event feed and the webhooks make many small requests, whose time is mostly that of the round trip. On a server, concurrent ones
// therefore share a pipeline, which is one round trip and one transaction. An error fails all of them, so no argument may cause one.

// statement is SQL with its arguments.
type statement struct {
	text string
	args []any
}

// script is the statements of one caller. Only the last one returns rows.
type script struct {
	// lock names the row that a writing script locks first. Scripts run in that order, so that two nodes cannot deadlock.
	lock       string
	statements []statement
}

func (s *script) add(text string, args ...any) {
	s.statements = append(s.statements, statement{text, storableArgs(args)})
}

// pipeline returns the rows of each script.
type pipeline = gather.Reader[script, []valueRow]

// eachShared is [Store.each] in a pipeline.
func (s *Store) eachShared(ctx context.Context, text string, args []any, visit func(row) error) error {
	if !s.server {
		return s.each(ctx, text, args, visit)
	}
	var query script
	text, args = s.limit(ctx, text, args)
	query.add(text, args...)
	asking, cancel := context.WithTimeout(ctx, askTime+answerTime)
	defer cancel()
	rows, err := s.runShared(asking, s.sharedReads, query)
	if err != nil {
		return s.reason(ctx, asking, err)
	}
	return visitAll(rows, visit)
}

// updateShared runs a script in a transaction. On a server that is a pipeline, for which the exporter does not wait.
func (s *Store) updateShared(ctx context.Context, write script, visit func(row) error) error {
	if !s.server {
		return s.update(ctx, func(t *transaction) {
			last := len(write.statements) - 1
			for _, step := range write.statements[:last] {
				t.exec(step.text, step.args...)
			}
			t.each(write.statements[last].text, write.statements[last].args, visit)
		})
	}
	ctx, cancel := context.WithTimeout(ctx, writeTime)
	defer cancel()
	rows, err := s.runShared(ctx, s.sharedWrites, write)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return visitAll(rows, visit)
}

func (s *Store) runShared(ctx context.Context, p *pipeline, own script) ([]valueRow, error) {
	if err := s.ready(ctx); err != nil {
		return nil, err
	}
	return p.Read(ctx, own)
}

// readScripts is the query of the pipeline that reads.
func (s *Store) readScripts(ctx context.Context, scripts []script) ([][]valueRow, error) {
	ctx, cancel := context.WithTimeout(ctx, askTime+answerTime)
	defer cancel()
	return s.sendScripts(ctx, s.read, &pgx.Batch{}, scripts)
}

// writeScripts is the query of the pipeline that writes. Its settings and its check are those of any [transaction].
func (s *Store) writeScripts(ctx context.Context, scripts []script) ([][]valueRow, error) {
	ctx, cancel := context.WithTimeout(ctx, writeTime)
	defer cancel()
	batch, cancelled := &pgx.Batch{}, s.cancelledWaits.Load()
	batch.Queue("SELECT set_config('enable_seqscan', 'off', true), set_config('client_min_messages', 'warning', true)")
	results, err := s.sendScripts(ctx, s.write, batch, scripts)
	if err == nil && s.cancelledWaits.Load() != cancelled {
		err = errWaitCancelled
	}
	return results, err
}

func (d database) sendScripts(ctx context.Context, pool *sql.DB, batch *pgx.Batch, scripts []script) ([][]valueRow, error) {
	results, order := make([][]valueRow, len(scripts)), make([]int, len(scripts))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(scripts[a].lock, scripts[b].lock) })
	for _, i := range order {
		var last *pgx.QueuedQuery
		for _, step := range scripts[i].statements {
			last = batch.Queue(d.sql(step.text), step.args...)
		}
		last.Query(func(rows pgx.Rows) (err error) {
			results[i], err = pgx.CollectRows(rows, func(r pgx.CollectableRow) (valueRow, error) { return r.Values() })
			return err
		})
	}
	conn, err := pool.Conn(ctx)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return results, conn.Raw(func(conn any) error { return conn.(*stdlib.Conn).Conn().SendBatch(ctx, batch).Close() })
}

// valueRow is a row that has outlived its connection. Its values are integers, strings and bytes.
type valueRow []any

// Scan implements row.
func (r valueRow) Scan(into ...any) error {
	if len(into) != len(r) {
		return fmt.Errorf("operations store: a row has %d columns, and %d are read", len(r), len(into))
	}
	for i, column := range r {
		value, target := reflect.ValueOf(column), reflect.ValueOf(into[i]).Elem()
		if column == nil || value.CanInt() != target.CanInt() || !value.CanConvert(target.Type()) {
			return fmt.Errorf("operations store: a %T cannot be read into a %T", column, into[i])
		}
		target.Set(value.Convert(target.Type()))
	}
	return nil
}

func visitAll(rows []valueRow, visit func(row) error) error {
	for _, r := range rows {
		if err := visit(r); err != nil {
			return err
		}
	}
	return nil
}
