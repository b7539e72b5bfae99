package raftlog

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/payhub/payhub/internal/platform/retry"
)

// A leader whose process has ended need not be waited for: a follower that knows it forgets the leader, so that it gives its
// vote to others, and asks whether it would be elected. Only when a majority says so, which each of its members does for its own
// reasons, it begins the election. A false alarm at a few members therefore changes nothing: the others refuse, and the next
// heartbeat makes the leader known again.

const (
	// successionStep is how much later each next member asks, so that votes are not split: an election takes less on a disk that
	// is not slow.
	successionStep = 50 * time.Millisecond
	// successionPause is the first wait after members refused, who may not have heard yet that the leader is gone. Each is twice
	// the last.
	successionPause = 10 * time.Millisecond
)

// Gone tells that the process of a member has ended. If it led, a new leader is elected at once, and not after the time for
// heartbeats. It returns at once.
func (m membership) Gone(member raft.ServerID) {
	if m.r.Leader() != member {
		return
	}
	select {
	case m.r.transport.gone <- member:
	default: // it is known
	}
}

// succeed elects this replica, or another one, in place of a leader whose process has ended. It gives up when the time for
// heartbeats is over: raft goes on by itself then.
func (r *Replica) succeed(dead raft.ServerID) {
	rf := r.current()
	term := rf.CurrentTerm() // before the leader: if that is still the dead one, the term is its own or an older one
	if r.Leader() != dead || rf.State() != raft.Follower {
		return
	}
	if err := r.forgetLeader(term); err != nil {
		r.node.opts.Logger.Warn("the failed leader could not be cleared before the heartbeat timeout", "partition", r.config.Partition, "leader", dead, "error", err)
		return
	}
	others, place := r.heirs(dead)
	if place < 0 {
		return
	}
	limit := time.NewTimer(r.config.Heartbeat)
	defer limit.Stop()
	vacant := func() bool { return r.Leader() == "" && rf.State() == raft.Follower && rf.CurrentTerm() == term }
	wait := time.Duration(place) * successionStep
	for pause := range (retry.Backoff{Min: successionPause}).Pauses() {
		select {
		case <-r.stop:
			return
		case <-limit.C:
			return
		case <-time.After(wait):
		}
		if !vacant() {
			return // there is a new leader, or an election
		}
		if r.wouldWin(term+1, others) {
			if !vacant() {
				return // their answers took so long that another one has stood: it must not be deposed
			}
			r.node.opts.Logger.Info("the leader's process has ended: this node starts an election", "partition", r.config.Partition, "leader", dead)
			if err := r.campaign(); err != nil {
				r.node.opts.Logger.Warn("the election waits for its usual time", "partition", r.config.Partition, "error", err)
			}
			return
		}
		wait = pause
	}
}

// heirs are the other voters that a dead leader leaves, and the place of this replica among all who may succeed it; -1: it has no
// vote. The first is another one in each partition, so that the partitions of a node are spread when it dies.
func (r *Replica) heirs(dead raft.ServerID) (others []raft.Server, place int) {
	place = -1
	for _, s := range r.Members().Servers {
		switch {
		case s.ID == r.node.ServerID() && s.Suffrage == raft.Voter:
			place = len(others)
		case s.ID != dead && s.Suffrage == raft.Voter:
			others = append(others, s)
		}
	}
	if place >= 0 {
		place = (place + int(r.config.Partition)) % (len(others) + 1)
	}
	return others, place
}

// wouldWin asks the others whether they would vote for this replica in a term, and tells whether a majority would. The dead
// leader is a voter too, who is not among the others.
func (r *Replica) wouldWin(term uint64, others []raft.Server) bool {
	id := r.node.ServerID()
	lastTerm, last := r.LastIndex()
	request := &raft.RequestPreVoteRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: r.transport.EncodePeer(id, raft.ServerAddress(id))},
		Term:      term, LastLogIndex: last, LastLogTerm: lastTerm,
	}
	answers := make(chan bool, len(others))
	for _, s := range others {
		r.running.Go(func() {
			var answer raft.RequestPreVoteResponse
			err := r.transport.RequestPreVote(s.ID, s.Address, request, &answer)
			answers <- err == nil && answer.Granted
		})
	}
	limit := time.NewTimer(r.config.Heartbeat)
	defer limit.Stop()
	votes, needed := 1, (len(others)+2)/2+1
	for range others {
		select {
		case granted := <-answers:
			if granted {
				votes++
			}
		case <-limit.C:
			return false
		case <-r.stop:
			return false
		}
		if votes >= needed {
			return true
		}
	}
	return false
}
