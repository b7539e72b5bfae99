package raftlog

import (
	"github.com/hashicorp/raft"

	"github.com/payhub/payhub/engine/partition"
)

// Confirm returns when a majority of the voters has confirmed, after the call, that this replica leads in a term: what was read from
// its state in that term before the call was the newest then (Ongaro's thesis, §6.4). Errors: partition.ErrNotLeader,
// partition.ErrUnknownOutcome when leadership ends meanwhile, and those of the disk.
//
// Raft's own verification only sends the heartbeats here. It also counts answers that were on their way before it was asked, which
// a leader finds in its sockets when it wakes from a freeze.
func (r *Replica) Confirm(term uint64) error {
	r.transport.confirming.Add(1)
	defer r.transport.confirming.Add(-1)
	since := r.transport.calls.Load()
	for r.leadsIn(term) {
		if r.majority(func(id raft.ServerID) bool { return r.transport.followed(id, term, since) }) {
			return nil
		}
		if err := r.await(r.current().VerifyLeader()); err != nil {
			return r.explain(err)
		}
	}
	return r.explain(partition.ErrNotLeader)
}

// majority tells whether this replica, if it has a vote, and the other voters of which something holds are a majority.
func (r *Replica) majority(holds func(raft.ServerID) bool) bool {
	voters, those := 0, 0
	for _, s := range r.Members().Servers {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		if s.ID == r.node.ServerID() || holds(s.ID) {
			those++
		}
	}
	return those > voters/2
}
