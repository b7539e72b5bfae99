package raftlog

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// Raft rests twice as long after each parcel of entries that does not reach a follower, up to ten seconds, and does not end that
// rest when the follower answers heartbeats again. So a member that was away for a while would get nothing for up to ten seconds
// after it is back, and if another one failed meanwhile, nothing would be committed under a leader that looks healthy. Therefore
// raft learns of a failed parcel only when the follower has answered a heartbeat since: it counts one failure, however long the
// follower was away.

// absenceLook is how often it is looked whether a follower that does not answer is still to be sent anything.
const absenceLook = 20 * time.Millisecond

// awaitReturn waits until a follower answers a call that begins from now on, this replica no longer replicates to it in the term,
// or hurry is called.
func (w *watched) awaitReturn(id raft.ServerID, term uint64) {
	since, hurried := w.calls.Load(), w.hurried.wait()
	look := time.NewTicker(absenceLook)
	defer look.Stop()
	for !w.followed(id, term, since) && w.replicates(id, term) {
		select {
		case <-look.C:
		case <-hurried:
			return
		}
	}
}

// hurry lets raft learn of failed parcels now. A transfer of leadership to a follower that is away may wait for that, and refuses
// all proposals until then.
func (w *watched) hurry() { w.hurried.notify() }

// leadsIn tells whether this replica takes itself for the leader of a term.
func (r *Replica) leadsIn(term uint64) bool {
	rf := r.current()
	return rf != nil && rf.State() == raft.Leader && rf.CurrentTerm() == term
}

// replicates tells whether this replica sends its log to a member, as the leader of a term.
func (r *Replica) replicates(id raft.ServerID, term uint64) bool {
	return r.leadsIn(term) && slices.ContainsFunc(r.Members().Servers, func(s raft.Server) bool { return s.ID == id })
}
