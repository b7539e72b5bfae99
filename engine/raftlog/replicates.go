package raftlog

import (
	"slices"

	"github.com/hashicorp/raft"
)

// leadsIn reports whether this replica considers itself the leader of a term.
func (r *Replica) leadsIn(term uint64) bool {
	rf := r.current()
	return rf != nil && rf.State() == raft.Leader && rf.CurrentTerm() == term
}

// replicates reports whether this replica sends its log to a member, as the leader of a term.
func (r *Replica) replicates(id raft.ServerID, term uint64) bool {
	return r.leadsIn(term) && slices.ContainsFunc(r.Members().Servers, func(s raft.Server) bool { return s.ID == id })
}
