package raftlog

import (
	"time"

	"github.com/hashicorp/raft"
)

// appendBytes bounds the entries of one call, unless it has only one. Raft bounds only their number, and on a slow link heartbeats
// would queue behind megabytes.
const appendBytes = 512 << 10

// appendInParts sends a request as consecutive calls, and stops at the first that does not succeed.
func (w *watched) appendInParts(id raft.ServerID, target raft.ServerAddress, request *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse,
) error {
	for {
		part, rest := splitAppend(request)
		err := w.Transport.AppendEntries(id, target, part, resp)
		if err != nil || !resp.Success || rest == nil {
			return err
		}
		if !w.replicates(id, request.Term) {
			return raft.ErrNotLeader
		}
		request = rest
	}
}

// splitAppend returns the first call of a request, and the remaining request or nil.
func splitAppend(request *raft.AppendEntriesRequest) (part, rest *raft.AppendEntriesRequest) {
	size := 0
	for i, entry := range request.Entries {
		size += len(entry.Data)
		if i == 0 || size <= appendBytes {
			continue
		}
		head, tail, last := *request, *request, request.Entries[i-1]
		head.Entries, tail.Entries = request.Entries[:i], request.Entries[i:]
		// The follower's log may continue with entries of an older term, which it must not commit.
		head.LeaderCommitIndex = min(request.LeaderCommitIndex, last.Index)
		tail.PrevLogEntry, tail.PrevLogTerm = last.Index, last.Term
		return &head, &tail
	}
	return request, nil
}

// trailing returns how many entries a compaction must keep. A leader keeps those that a responding follower lacks. Otherwise each
// state that it sends over a slow link would be outdated on arrival. It gives up on a follower whose backlog outgrows the state,
// because that link is slower than the log grows.
func (r *Replica) trailing() uint64 {
	last, backlog := r.view.newest(), uint64(0)
	for _, index := range r.transport.positions(r.Term(), time.Now().Add(-transportTimeout)) {
		keepsUp := index+r.config.Trailing/2 >= last
		if keepsUp || r.Full() != nil {
			continue
		}
		if r.view.SizeFrom(index) <= int64(r.store.Stats().DiskBytes)+r.config.SnapshotBytes {
			backlog = max(backlog, last-index)
		}
	}
	return r.config.Trailing + backlog
}

// positions returns the index after which each follower needs the log, if it has responded in a term since a time.
func (w *watched) positions(term uint64, since time.Time) (indexes []uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, m := range w.followers {
		index := max(m.index, m.installing)
		responds := m.term == term && m.heard.After(since)
		if responds && index > 0 {
			indexes = append(indexes, index)
		}
	}
	return indexes
}
