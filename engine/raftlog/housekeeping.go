package raftlog

import (
	"math"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// houseInterval is how often a node looks at what its partitions keep of the log.
const houseInterval = time.Second

func (n *Node) attach(r *Replica) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.replicas = append(n.replicas, r)
}

func (n *Node) detach(r *Replica) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.replicas = slices.DeleteFunc(n.replicas, func(other *Replica) bool { return other == r })
}

// open are the replicas that are open now.
func (n *Node) open() []*Replica {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.replicas)
}

// housekeep lets go of what is no longer needed, for all partitions at once: a thousand idle ones
// cost no timer each.
func (n *Node) housekeep() {
	defer close(n.done)
	tick := time.NewTicker(houseInterval)
	defer tick.Stop()
	for {
		select {
		case <-n.quit:
			return
		case <-tick.C:
		}
		if n.Err() != nil {
			continue
		}
		n.tidyUp()
	}
}

// tidyUp is one round of housekeeping. Errors of the disk are latched.
func (n *Node) tidyUp() {
	replicas := n.open()
	for _, r := range replicas {
		r.followExporters()
		r.considerShortening()
	}
	if pinned, _ := n.log.carryForward(); len(pinned) > 0 {
		n.unpin(slices.DeleteFunc(replicas, func(r *Replica) bool { return !slices.Contains(pinned, r.config.Partition) }))
	}
}

// unpin requests snapshots of the replicas that pin the oldest segment, if that frees it. Trailing entries or an exporter can pin it
// for a long time, and each snapshot makes RocksDB rewrite a part of the state.
func (n *Node) unpin(replicas []*Replica) {
	compacted := map[uint16]uint64{}
	for _, r := range replicas {
		last := r.view.newest()
		compacted[r.config.Partition] = min(r.store.AppliedIndex(), last-min(last, r.trailing()))
	}
	if _, pinned := n.log.planCarry(compacted); len(pinned) > 0 {
		return
	}
	for _, r := range replicas {
		if r.view.heldByRaft() {
			r.askToShorten()
		}
	}
}

// heldByRaft tells whether raft, rather than exporters, needs the oldest entries.
func (v *PartitionLog) heldByRaft() bool {
	v.log.mu.Lock()
	defer v.log.mu.Unlock()
	return v.hidden < v.keep
}

// SetExporters says which exporters there are; see ReplicaConfig.Exporters.
func (r *Replica) SetExporters(ids []string) {
	ids = append([]string{}, ids...)
	r.exporters.Store(&ids)
	r.followExporters()
}

// KeptFor is how many bytes of the log are kept for an exporter, as the replicated state says: at followers too.
func (r *Replica) KeptFor(exporter string) int64 {
	return r.view.SizeFrom(r.exported([]string{exporter}) + 1)
}

// KeepLog keeps the log from now on although all exporters have it, or lets it go again.
func (r *Replica) KeepLog(kept bool) { r.exporters.keepLog.Store(kept) }

// followExporters lets go of entries that all exporters have acknowledged, as the replicated state
// says: followers keep the log as the leader does.
func (r *Replica) followExporters() {
	ids := r.exporters.Load()
	if ids == nil || r.exporters.keepLog.Load() {
		return
	}
	_ = r.view.setKeep(r.exported(*ids)) // an error of the disk is latched
}

// exported is the index through which all exporters have what they need. An exporter that has
// acknowledged nothing needs everything.
func (r *Replica) exported(ids []string) uint64 {
	if len(ids) == 0 {
		return math.MaxUint64
	}
	var limit uint64
	acknowledged := map[string]uint64{}
	err := r.ReadState(func(view *state.View) {
		view.Exporters(func(e *record.Exporter) bool {
			acknowledged[e.ExporterID] = e.Index
			return true
		})
		view.ExporterStatuses(func(s *record.ExporterStatus) bool {
			if !record.HoldsLog(s.Status) {
				acknowledged[s.ExporterID] = math.MaxUint64
			}
			return true
		})
		limit = r.store.AppliedIndex() // not all: one that is enabled again needs what comes from then on
	})
	if err != nil {
		return 0
	}
	for _, id := range ids {
		limit = min(limit, acknowledged[id])
	}
	return limit
}
