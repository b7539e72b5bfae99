package node

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/partition"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// gapSuffix makes the id under which an exporter's newest gap is stored. A gap is stored as an acknowledgement, which
// data format 1 can hold: Index is its first position, Record its last, Metadata what the exporter had acknowledged.
const gapSuffix = " (gap)"

// gap returns the newest gap of an exporter, or nil.
func (x *exporting) gap(id string) *export.Gap {
	x.acked.Lock()
	defer x.acked.Unlock()
	at, ok := x.known[id+gapSuffix]
	if !ok {
		return nil
	}
	return &export.Gap{From: int64(at.Index), To: at.Record, Metadata: at.Metadata}
}

// reposition commits where an exporter continues that is being enabled, and the gap that this leaves. It returns nil
// if the exporter continues where it was.
func (h *Hosted) reposition(ctx context.Context, c exporterChange) (*export.Position, error) {
	var now, own, begin export.Position
	var status string
	err := h.Replica.ReadState(func(view *state.View) {
		now = export.Position{Index: h.Replica.Store().AppliedIndex(), Record: position(view)}
		status = view.ExporterStatus(c.ID)
	})
	if err != nil {
		return nil, err
	}
	err = h.Partition.Query(ctx, func(m partition.Machine) {
		if machine, ok := m.(*core.Core); ok {
			own, begin = continuation(machine.Exporters(), c, status, now)
		}
	})
	if err != nil || own.Record == 0 && record.HoldsLog(status) { // a new exporter begins with whatever the log has
		return nil, err
	}
	if begin, err = h.firstKept(ctx, begin, now); err != nil || begin.Record == own.Record {
		return nil, err
	}
	begin.Metadata = own.Metadata
	if h.skipsRecords(ctx, c.ID, own, begin.Record) {
		gap := export.Position{Index: uint64(own.Record + 1), Record: begin.Record, Metadata: own.Metadata}
		if last := h.exporting.gap(c.ID); last != nil && bytes.Equal(last.Metadata, own.Metadata) { // nothing was exported since
			gap.Index, gap.Record = min(gap.Index, uint64(last.From)), max(gap.Record, last.To)
		}
		// The gap goes first: after a crash in between it is reported without need, rather than not at all.
		if err := h.exporting.acknowledge(ctx, c.ID+gapSuffix, gap); err != nil {
			return nil, err
		}
		h.log.Error("an exporter skips records; its target has a gap", "exporter", c.ID, "from", own.Record+1, "to", begin.Record)
	}
	return &begin, h.exporting.acknowledge(ctx, c.ID, begin)
}

// continuation returns what an exporter has acknowledged, and where the operator wants it to continue.
func continuation(all []record.Exporter, c exporterChange, status string, now export.Position) (own, begin export.Position) {
	begin = now
	for _, e := range all {
		at := export.Position{Record: e.Position, Index: e.Index, Metadata: e.Metadata}
		switch e.ExporterID {
		case c.ID:
			own = at
		case c.From:
			begin = at
		}
	}
	resumes := record.HoldsLog(status) || c.From == c.ID || status == record.ExporterGivenUp && c.From == ""
	if resumes || own.Record > begin.Record { // what it has delivered does not come again
		begin = own
	}
	return own, begin
}

// firstKept moves a position forward over the records that are no longer in the log.
func (h *Hosted) firstKept(ctx context.Context, at, now export.Position) (export.Position, error) {
	kept := now
	err := h.readBatches(ctx, at.Index, func(index uint64, b *record.Batch) bool {
		kept = export.Position{Record: b.FirstPosition - 1, Index: index - 1}
		return false
	})
	if kept.Record <= at.Record {
		return at, err
	}
	return kept, err
}

// skipsRecords reports whether an exporter's filter accepts a record after one position and through another. Records
// that cannot be read count as accepted.
func (h *Hosted) skipsRecords(ctx context.Context, id string, after export.Position, through int64) bool {
	i := slices.IndexFunc(h.exporting.exporters, func(e Exporter) bool { return e.ID == id })
	if i < 0 || h.exporting.exporters[i].Accept == nil {
		return true
	}
	next := after.Record + 1
	err := h.readBatches(ctx, after.Index, func(_ uint64, b *record.Batch) bool {
		for j := range b.Records {
			r := &b.Records[j]
			if r.Position < next {
				continue
			}
			if r.Position > next || next > through || h.exporting.exporters[i].Accept(r) {
				return false
			}
			next += r.Span()
		}
		return true
	})
	return err != nil || next <= through
}

// readBatches visits the committed batches from an index on, or from the oldest one left, while visit returns true.
func (h *Hosted) readBatches(ctx context.Context, from uint64, visit func(index uint64, b *record.Batch) bool) error {
	for {
		_, err := h.Replica.Read(ctx, from, func(index uint64, entry []byte) error {
			batch, err := record.DecodeBatch(entry)
			if err == nil && !visit(index, batch) {
				return errFound
			}
			return err
		})
		var truncated *raftlog.TruncatedError
		switch {
		case errors.Is(err, errFound):
			return nil
		case !errors.As(err, &truncated) || truncated.Oldest <= truncated.Wanted:
			return err
		}
		from = truncated.Oldest
	}
}
