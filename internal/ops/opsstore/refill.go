package opsstore

import (
	"context"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// The most records that a refill writes in one transaction. Each keeps its log entry in memory.
const refillRecords = 2_000

// refill writes again what the store has lost, as it does when PostgreSQL fails over to a standby that lacks the last commits. Records
// that the log no longer has are counted in the store, so that the gap is reported until the store is rebuilt.
func (e *Exporter) refill(ctx context.Context) error {
	e.writer.log.Warn("the operations store has lost records that it had committed; refilling it from the log",
		"from", e.stored.Position+1, "to", e.reached.Position)
	var records []*record.Record
	write := func() error {
		if len(records) == 0 {
			return nil
		}
		batch := records
		records = nil
		return e.writer.write(ctx, &e.stored, batch, nil)
	}
	next := e.stored.Position + 1
	visit := func(r *record.Record) error {
		if r.Position > next {
			if err := write(); err != nil {
				return err
			}
			if err := e.skip(ctx, next, ops.Progress{Position: r.Position - 1, Timestamp: r.Timestamp}); err != nil {
				return err
			}
		}
		next = r.Position + r.Span()
		if Uses(r) && r.Position > e.stored.Position {
			records = append(records, r)
		}
		if len(records) < refillRecords {
			return nil
		}
		return write()
	}
	if e.settings.Replay != nil {
		if err := e.settings.Replay(ctx, e.stored.Position, e.reached.Position, visit); err != nil {
			return err
		}
	}
	if err := write(); err != nil {
		return err
	}
	if e.stored.Position < e.reached.Position {
		return e.skip(ctx, next, e.reached)
	}
	return nil
}

// skip moves the store over the positions from one on, which are lost.
func (e *Exporter) skip(ctx context.Context, from int64, through ops.Progress) error {
	missing := max(0, through.Position-from+1)
	if err := e.writer.store.Skip(ctx, e.writer.partition, e.stored.Position, through, missing); err != nil {
		return err
	}
	e.stored = through
	e.writer.log.Error("the log no longer has records that the operations store has lost; lists lack them until the store is rebuilt",
		"from", from, "to", through.Position)
	return nil
}
