package node

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/internal/modelcache"
	"github.com/payhub/payhub/engine/internal/storage"
	"github.com/payhub/payhub/engine/partition"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// Hosted is a partition's replica on this node, and what decides while it leads.
type Hosted struct {
	ID        int32
	Replica   *raftlog.Replica
	Partition *partition.Partition

	exporting *exporting
	lag       replicaLag
	disks     atomic.Pointer[diskReports] // of the members, as last heard; nil: never
	roles     chan role                   // the newest one only
	changes   chan func()                 // of exporters, by operators
	ended     sync.WaitGroup
	stop      chan struct{}
	log       *slog.Logger
}

// role is whether the node leads a partition, and what exporters have acknowledged then.
type role struct {
	leads     bool
	exporters []record.Exporter
	statuses  []record.ExporterStatus // what operators want of them
}

// Exporters tells how far each exporter of the partition has come; none while another node leads.
func (h *Hosted) Exporters() []export.Status { return h.exporting.status() }

// open opens the partition's replica and starts it. voters are the members that a new cluster
// begins with; nil: the partition's leader adds this node.
func (n *Node) openPartition(id int32, voters []raft.Server) (*Hosted, error) {
	log := n.config.Logger.With("partition", id)
	h := &Hosted{ID: id, roles: make(chan role, 1), changes: make(chan func()), stop: make(chan struct{}), log: log}
	var transport raft.Transport
	if !n.config.single() {
		transport = raftlog.NewTransport(n.link.Raft(uint16(id)), n.config.RaftLogger)
	}
	var err error
	h.Replica, err = n.log.OpenReplica(raftlog.ReplicaConfig{
		Partition: uint16(id), Transport: transport, Voters: voters, Heartbeat: n.config.Heartbeat,
		SnapshotInterval: n.config.SnapshotInterval,
		Storage:          storage.Options{FlushInterval: n.config.FlushInterval, Ordered: state.Ordered},
	})
	if err != nil {
		return nil, fmt.Errorf("partition %d: %w", id, err)
	}
	h.Replica.SetExporters(n.exporterIDs())
	limits := core.Limits{IdempotencyRetention: n.config.IdempotencyRetention.Milliseconds()}
	count := n.configuration().MessagePartitions
	h.exporting = &exporting{
		partition: id, exporters: n.exporters, replica: h.Replica, restored: n.restoredAs(id), log: log,
		journal: func(ctx context.Context, owner int64) ([]record.JournalEntry, error) {
			found, err := h.Partition.Lookup(ctx, partition.LookupRequest{ProcessInstanceKey: owner}, 0)
			return found.Journal, err
		},
		submit: func(ctx context.Context, c record.Record) (record.Record, error) { return h.Partition.Submit(ctx, c) },
	}
	_, bootstrapped := n.configuration().Partition(id)
	h.exporting.held.Store(!bootstrapped || mustRaise(n.configuration()))
	h.Partition = partition.Open(partition.Config{
		ID: id, Log: h.Replica, Reading: h.Replica.Store().RLocker(), Logger: log,
		NewMachine:    func() partition.Machine { return h.newCore(count, limits) },
		Now:           n.now,
		Format:        func() int { return n.configuration().Format },
		RestoredAt:    n.restoreNote().At,
		RestoredFrom:  n.positionAfterBackup(id),
		BackupAt:      n.restoreNote().BackupAt,
		JobsAvailable: n.router.JobsAvailable, Confirm: h.Replica.Confirm,
		Send:       func(sends []record.Send) { n.router.Sent(id, sends) },
		Checkpoint: func(number int64) error { return n.backups.taken(h, number) },
		Undelivered: func(yields []record.Record) {
			for _, y := range yields {
				n.router.Post(id, y)
			}
		},
		Led: func(leads bool, term uint64, m partition.Machine) {
			n.router.Led(id, leads, term, m)
			h.becomes(leads, m)
			if id == coordinatorPartition {
				n.coordinator.lead(leads)
			}
		},
	})
	h.pause(n.paused())
	h.ended.Add(1)
	go h.follow()
	n.router.Host(id, h.Partition)
	return h, nil
}

// newCore makes what decides during one term of leadership.
func (h *Hosted) newCore(count int32, limits core.Limits) *core.Core {
	definitions := state.NewDefinitions()
	definitions.Parser = modelcache.Parser
	return core.NewWith(h.ID, count, h.Replica.Store(), limits, definitions)
}

// becomes notes the newest role; it is called by the goroutine that decides and returns at once.
func (h *Hosted) becomes(leads bool, m partition.Machine) {
	next := role{leads: leads}
	if c, ok := m.(*core.Core); ok && leads {
		next.exporters, next.statuses = c.Exporters(), c.ExporterStatuses()
	}
	select {
	case <-h.roles: // nobody took the older one
	default:
	}
	h.roles <- next
}

// follow starts and stops with the leadership what runs at the leader.
func (h *Hosted) follow() {
	defer h.ended.Done()
	led := false
	take := func(r role) {
		if r.leads != led {
			led = r.leads
			h.log.Info(map[bool]string{true: "this node leads the partition", false: "this node no longer leads the partition"}[led], "term", h.Replica.Term())
		}
		h.exporting.lead(r)
	}
	for {
		select {
		case r := <-h.roles:
			take(r)
		case change := <-h.changes:
			select {
			case r := <-h.roles: // it may predate the change, and would undo it if it were applied afterwards
				take(r)
			default:
			}
			change()
		case <-h.stop:
			h.exporting.lead(role{})
			return
		}
	}
}

// changeExporter applies an exporter's committed status, after any pending change of leadership.
func (h *Hosted) changeExporter(id, status string, at *export.Position) {
	done := make(chan struct{})
	select {
	case h.changes <- func() { h.exporting.want(id, status, at); close(done) }:
		<-done
	case <-h.stop:
	}
}

// close ends the partition on this node.
func (h *Hosted) close() error {
	close(h.stop)
	h.ended.Wait()
	h.Partition.Close()
	return h.Replica.Close()
}
