package node

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/engine/record"
)

// Exporter makes the exporters of a partition, each time this node takes up its leadership.
type Exporter struct {
	ID string
	// New makes a fresh exporter; its life ends with the leadership.
	New func() export.Exporter
	// Settings are handed to the exporter's Configure.
	Settings map[string]any
	// Accept tells which records it gets; nil takes all.
	Accept func(*record.Record) bool
	// BusyFlushInterval and BusyRecords are those of export.Entry.
	BusyFlushInterval time.Duration
	BusyRecords       int
	// Required says that what it lacks is worth more than new work: it is never given up for room on the disk.
	Required bool
	// IsWitness is that of export.Entry.
	IsWitness bool
}

// exporting runs the exporters of one partition while this node leads it.
type exporting struct {
	partition int32
	exporters []Exporter
	replica   *raftlog.Replica
	restored  *export.Restored // what the partition began with here; nil: no backup
	journal   func(ctx context.Context, owner int64) ([]record.JournalEntry, error)
	submit    func(context.Context, record.Record) (record.Record, error)
	log       *slog.Logger
	batches   export.DecodedBatches
	compared  export.Comparison
	held      atomic.Bool // the partition is being added and may lack its exporters' statuses, or awaits the raise of its format

	mu        sync.Mutex
	directors map[string]*export.Director // one for each exporter that runs
	broken    map[string]error            // why others do not start
	wanted    map[string]string           // what operators want of exporters, see record.ExporterStatus
	paused    bool
	leads     bool

	acked sync.Mutex
	known map[string]export.Position // what each exporter has acknowledged, while this node leads
}

// lead begins or ends exporting with the leadership, as the partition's state says then.
func (x *exporting) lead(r role) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.leads = r.leads
	x.stop(func(string) bool { return true })
	x.wanted = map[string]string{}
	for _, s := range r.statuses {
		x.wanted[s.ExporterID] = s.Status
	}
	positions := map[string]export.Position{}
	for _, e := range r.exporters {
		positions[e.ExporterID] = export.Position{Record: e.Position, Index: e.Index, Metadata: e.Metadata}
	}
	x.acked.Lock()
	x.known = positions
	x.acked.Unlock()
	x.settle()
}

// pause stops exporting until resume, at the leader too; the log is kept meanwhile.
func (x *exporting) pause(paused bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.paused = paused
	x.settle()
}

// RestartExporters makes the partition's running exporters anew. They continue at their last acknowledgement.
func (h *Hosted) RestartExporters() {
	x := h.exporting
	x.mu.Lock()
	defer x.mu.Unlock()
	x.stop(func(string) bool { return true })
	x.settle()
}

// want notes what an operator wants of an exporter after the log has it. An exporter that is enabled again goes on at a
// position; nil: where it was.
func (x *exporting) want(id, status string, at *export.Position) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.wanted == nil { // it no longer leads, and the next leader reads the log
		return
	}
	x.wanted[id] = status
	x.stop(func(other string) bool { return other == id })
	x.acked.Lock()
	if at != nil {
		x.known[id] = *at
	} else if status == record.ExporterDeleted {
		delete(x.known, id)
	}
	x.acked.Unlock()
	x.settle()
}

// runs tells whether an exporter should run now; x.mu is held.
func (x *exporting) runs(id string) bool {
	wanted := x.wanted[id]
	enabled := wanted == "" || wanted == record.ExporterEnabled
	stopped := x.paused || x.held.Load()
	return x.leads && enabled && !stopped
}

// stop ends exporters, all at the same time; x.mu is held.
func (x *exporting) stop(which func(id string) bool) {
	var ending sync.WaitGroup
	var stopped []string
	for id, director := range x.directors {
		if which(id) {
			delete(x.directors, id)
			ending.Go(director.Stop)
			stopped = append(stopped, id)
		}
	}
	ending.Wait()
	for _, id := range stopped { // Only now, or an exporter that is still stopping could write.
		x.compared.Forget(id)
	}
}

// settle starts and stops exporters as role, pauses and operators say; x.mu is held. Each runs by itself: one that cannot
// start keeps none of the others from it.
func (x *exporting) settle() {
	x.stop(func(id string) bool { return !x.runs(id) })
	x.broken = map[string]error{}
	starts := func(e Exporter) bool { return x.runs(e.ID) && x.directors[e.ID] == nil }
	for _, e := range x.exporters {
		if e.IsWitness && starts(e) {
			x.compared.Expect(e.ID)
		}
	}
	for _, e := range x.exporters {
		if !starts(e) {
			continue
		}
		term := x.replica.Term()
		x.acked.Lock()
		known := x.known[e.ID]
		x.acked.Unlock()
		director, err := export.Start(export.Config{
			Partition: x.partition, Source: exportedLog{x.replica, x.log.With("exporter", e.ID)}, Log: x.log,
			Acknowledge: x.acknowledge, Restored: x.restored, Journal: x.journal, Batches: &x.batches,
			Comparison: &x.compared, ConfirmLeadership: func() error { return x.replica.Confirm(term) },
			Exporters: []export.Entry{{
				ID: e.ID, Exporter: e.New(), Settings: e.Settings, Accept: e.Accept, Acknowledged: known,
				BusyFlushInterval: e.BusyFlushInterval, BusyRecords: e.BusyRecords,
				Gap: x.gap(e.ID), IsWitness: e.IsWitness,
			}},
		})
		if err != nil {
			x.broken[e.ID] = err
			x.compared.Forget(e.ID)
			x.log.Error("an exporter does not start; the log is kept for it while the disk has room; fix the cause, or disable it", "exporter", e.ID, "error", err)
			continue
		}
		if x.directors == nil {
			x.directors = map[string]*export.Director{}
		}
		x.directors[e.ID] = director
	}
}

// acknowledge writes what an exporter has delivered into the log.
func (x *exporting) acknowledge(ctx context.Context, exporter string, at export.Position) error {
	answer, err := x.submit(ctx, record.NewCommand(-1, record.ExporterAcknowledge, &record.Exporter{
		ExporterID: exporter, Position: at.Record, Index: at.Index, Metadata: at.Metadata,
	}))
	switch {
	case err != nil:
		return err
	case answer.IsRejection():
		return errors.New(answer.RejectionReason)
	}
	x.acked.Lock()
	defer x.acked.Unlock()
	x.known[exporter] = at
	return nil
}

// status is how far each exporter has come, in the order of the settings; none while another node leads.
func (x *exporting) status() []export.Status {
	x.mu.Lock()
	defer x.mu.Unlock()
	if !x.leads {
		return nil
	}
	list := make([]export.Status, 0, len(x.exporters))
	for _, e := range x.exporters {
		s := export.Status{ID: e.ID}
		if director := x.directors[e.ID]; director != nil {
			s = director.Status()[0]
		} else {
			x.acked.Lock()
			s.Flushed, s.Index = x.known[e.ID].Record, x.known[e.ID].Index
			x.acked.Unlock()
		}
		if err := x.broken[e.ID]; err != nil {
			s.Failure = "start: " + err.Error()
		}
		list = append(list, s)
	}
	return list
}
