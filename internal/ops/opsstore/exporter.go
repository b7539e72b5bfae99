// Package opsstore projects records into the operations store (internal/ops). It gathers what records
// change in memory, so that what comes and goes between two flushes (a job, a message) never
// reaches the disk, and writes it with the position of the last record in one transaction: a
// record that comes a second time after a crash, or from another node, changes nothing.
package opsstore

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/entry"
)

// ID is the exporter's name in acknowledgements.
const ID = "operations-store"

// BusyFlushInterval is how far lists may be behind a busy partition. Most payments begin and end within it, and are written once, and
// not again after each of their steps.
const BusyFlushInterval = 800 * time.Millisecond

// Exporter fills an operations store with the records of one partition.
type Exporter struct {
	writer   writer
	settings export.Context
	stored   ops.Progress // of the store, as far as this exporter knows
	reached  ops.Progress // the furthest that the store has been; it is ahead of stored after the store has lost commits
	waiting  []*record.Record
}

// New makes an exporter into the store, which the caller opens and closes.
func New(store *ops.Store) *Exporter { return &Exporter{writer: writer{store: store}} }

var _ export.Exporter = (*Exporter)(nil)

// Configure takes the partition; there are no settings.
func (e *Exporter) Configure(c export.Context) error {
	e.writer.partition, e.writer.log = c.Partition, cmp.Or(c.Log, slog.Default())
	e.settings, e.reached = c, Reached(c.Acknowledged.Metadata)
	return nil
}

// Open reads how far the store is. It may be ahead of the acknowledgement, and is refilled if it is behind.
func (e *Exporter) Open(ctx context.Context) error {
	if err := e.readProgress(ctx); err != nil {
		return err
	}
	if err := checkHistory(ctx, e.settings, e.stored); err != nil {
		return err
	}
	if gap := e.settings.Gap; gap != nil && e.stored.Position < gap.To {
		if err := ops.NewEventLog(e.writer.store).NoteGap(ctx, e.writer.partition, gap.To); err != nil {
			return err
		}
	}
	_, err := e.Flush(ctx)
	return err
}

// Close keeps the store open: it is the caller's.
func (e *Exporter) Close() error { return nil }

// Accept tells which records change the store: events of the kinds that lists show.
func Accept(r *record.Record) bool {
	if r.Type != record.Event {
		return false
	}
	switch r.ValueType {
	case record.ProcessInstanceValue:
		return r.Intent != record.SequenceFlowTaken
	case record.JobValue, record.JobBatchValue, record.IncidentValue, record.MessageValue, record.VariablesValue, record.VariableValue,
		record.ProcessMessageSubscriptionValue, record.TimerValue, record.ProcessValue, record.UserTaskValue, record.FormValue,
		record.DecisionValue, record.DecisionRequirementsValue, record.DecisionEvaluationValue, record.ResourceValue:
		return true
	}
	return false
}

// Uses is Accept plus the records that a stream may lack: receipts of inbound messages, taken sequence flows, the correlations of
// message start events, and journal entries. Without those entries, a payment with legs is listed as IN_DOUBT.
func Uses(r *record.Record) bool {
	switch {
	case Accept(r), entry.IsRecord(r):
		return true
	case r.Type != record.Event:
		return false
	case r.ValueType == record.MessageMemoryValue:
		return r.Intent == record.MessageMemoryTaken
	case r.ValueType == record.MessageStartEventSubscriptionValue:
		return r.Intent == record.MessageStartEventSubscriptionCorrelated
	}
	return r.ValueType == record.ProcessInstanceValue && r.Intent == record.SequenceFlowTaken
}

// UsesFromLog is Uses plus the checkpoints of backups.
func UsesFromLog(r *record.Record) bool {
	return Uses(r) || r.Type == record.Event && r.ValueType == record.CheckpointValue
}

// Export keeps a record for the next Flush. A checkpoint becomes a savepoint. It does not advance the store's position, which a
// store that is rebuilt from a stream must be able to reach.
func (e *Exporter) Export(ctx context.Context, r *record.Record) error {
	if backup, ok := r.Value.(*record.Checkpoint); ok {
		if _, err := e.Flush(ctx); err != nil {
			return err
		}
		at := ops.Progress{Position: r.Position, Timestamp: r.Timestamp}
		return e.writer.store.SetSavepoint(ctx, e.writer.partition, backup.Number, at)
	}
	if r.Position > e.stored.Position {
		e.waiting = append(e.waiting, r)
	}
	return sameLog(e.stored, r)
}

// Flush writes what the records since the last one change. When another node has written some of them meanwhile, only the others
// count. Its metadata is the store's progress, from which a later run sees whether the store has lost commits.
func (e *Exporter) Flush(ctx context.Context) ([]byte, error) {
	for {
		if e.stored.Position >= e.reached.Position {
			e.reached = e.stored
		}
		e.waiting = slices.DeleteFunc(e.waiting, func(r *record.Record) bool { return r.Position <= e.reached.Position })
		var err error
		switch {
		case e.stored.Position < e.reached.Position:
			err = e.refill(ctx)
		case len(e.waiting) > 0:
			err = e.writer.write(ctx, &e.stored, e.waiting, nil)
		default:
			return json.Marshal(e.reached)
		}
		if errors.Is(err, ops.ErrMoved) {
			err = e.readProgress(ctx)
		}
		if err != nil {
			return nil, err
		}
	}
}

// readProgress finds out where another node's write or a failover has left the store.
func (e *Exporter) readProgress(ctx context.Context) error {
	stored, err := e.writer.store.Progress(ctx, e.writer.partition)
	if err == nil && stored.Position > e.reached.Position { // These records will be acknowledged without a write.
		err = e.writer.store.ConfirmReads(ctx)
	}
	if err == nil {
		e.stored = stored
	}
	return err
}
