package node

import (
	"fmt"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	// A follower polls its leader often until it has caught up, and seldom from then on.
	catchingUpPoll = 50 * time.Millisecond
	lagPoll        = 5 * time.Second
	// maxHealthyLag is in log entries. The alert ReplicaBehind has the same number.
	maxHealthyLag = 1000
)

// replicaLag is how far a replica is behind its leader. The zero value has heard nothing yet.
type replicaLag struct {
	mu sync.Mutex
	// goal is the end of the leader's log when the replica first heard of it, and so at or after its commit index.
	goal     uint64
	caughtUp bool
	// behind has the last two measurements. The lower one counts, so that entries on their way are no lag.
	behind [2]uint64
}

func (l *replicaLag) report(leaderEnd, applied uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.goal == 0 || leaderEnd < l.goal { // A later leader may lack entries that were never committed.
		l.goal = leaderEnd
	}
	l.caughtUp = l.caughtUp || applied >= l.goal
	l.behind = [2]uint64{l.behind[1], leaderEnd - min(leaderEnd, applied)}
}

func (l *replicaLag) read() (entries uint64, caughtUp bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return min(l.behind[0], l.behind[1]), l.caughtUp
}

// Lag returns how many log entries of its leader this replica has not applied, at the last measurement.
func (h *Hosted) Lag() uint64 {
	entries, _ := h.lag.read()
	return entries
}

func (h *Hosted) keepsUp() bool {
	entries, caughtUp := h.lag.read()
	return entries == 0 || caughtUp && entries <= maxHealthyLag
}

// CaughtUp is an error until each replica has reached the commit index that it first heard of. It is nil from then on, whatever the lag.
func (n *Node) CaughtUp() error {
	if n.config.single() || n.caughtUp.Load() {
		return nil
	}
	for _, h := range n.Hosted() {
		if entries, caughtUp := h.lag.read(); !caughtUp && !h.Partition.Leads() {
			return fmt.Errorf("the replica of partition %d is catching up, and lacks %d entries", h.ID, entries)
		}
	}
	if n.Ready() == nil { // Otherwise a replica may be missing.
		n.caughtUp.Store(true)
	}
	return nil
}

// watchLag measures the lag of all replicas until the node closes.
func (n *Node) watchLag() {
	defer n.tasks.Done()
	for pause := catchingUpPoll; retry.Sleep(n.ctx, pause); {
		var polls sync.WaitGroup
		for _, h := range n.Hosted() {
			polls.Go(func() { n.measureLag(h) })
		}
		polls.Wait()
		if n.CaughtUp() == nil && n.caughtUp.Load() {
			pause = lagPoll
		}
	}
}

func (n *Node) measureLag(h *Hosted) {
	leaderEnd := h.Replica.Raft().AppliedIndex()
	if !h.Partition.Leads() {
		var leader look // Every release answers this call, which matters during an upgrade.
		err := n.askLeader(n.ctx, h.ID, recoverLook, []string{}, &leader)
		if leaderEnd = leader.Replicas[h.ID].Index; err != nil || leaderEnd == 0 {
			return // Ready reports a partition without a leader.
		}
	}
	keptUp := h.keepsUp()
	h.lag.report(leaderEnd, h.Replica.Raft().AppliedIndex())
	if h.keepsUp() != keptUp {
		n.router.MembersChanged() // It announces this node's replicas.
	}
}

// replicaHealth is what the topology says of a replica.
func (n *Node) replicaHealth(partition int32) (active, healthy bool) {
	h := n.partition(partition)
	return true, h == nil || h.keepsUp()
}
