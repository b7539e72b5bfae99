package raftlog

import (
	"reflect"
	"runtime"
	"time"

	"github.com/hashicorp/raft"
)

// This file holds everything that depends on undocumented behaviour of hashicorp/raft. Check each function against the library's
// source before changing its version: docs/adr/0038-undocumented-raft-behaviour.md.

// await waits for a future, or returns raft.ErrRaftShutdown when the replica stops. The library never resolves the futures that are
// queued at its shutdown. Their unexported types have an exported ShutdownCh, which it sets for only a few of them.
func (r *Replica) await(f raft.Future) error {
	if v := reflect.ValueOf(f); v.Kind() == reflect.Pointer { // otherwise the error is already known
		if end := v.Elem().FieldByName("ShutdownCh"); end.CanSet() {
			end.Set(reflect.ValueOf(r.stop))
		}
	}
	return f.Error()
}

// forgetLeader sends this replica an AppendEntries with no leader ID. The library then clears its leader and grants pre-votes.
func (r *Replica) forgetLeader(term uint64) error {
	self := r.node.ServerID()
	request := &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}, Term: term}
	return r.transport.Transport.AppendEntries(self, raft.ServerAddress(self), request, &raft.AppendEntriesResponse{})
}

// campaign sends this replica a TimeoutNow, which starts an election at once. The library does not check that a leader sent it.
func (r *Replica) campaign() error {
	self := r.node.ServerID()
	request := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
	return r.transport.TimeoutNow(self, raft.ServerAddress(self), request, &raft.TimeoutNowResponse{})
}

// haltRaft ends the calling goroutine of a running Raft instance after a storage error, because the library would panic on it. The
// log has latched the error, so nothing is voted for or acknowledged until the owner exits with that error as the cause.
func (v *PartitionLog) haltRaft() {
	if v.runs.Load() {
		runtime.Goexit()
	}
}

// absencePoll is how often awaitReturn checks a follower.
const absencePoll = 20 * time.Millisecond

// awaitReturn blocks a failed replication call until the follower responds to a later heartbeat, this replica stops replicating to it,
// or hurry is called.
//
// The library doubles its backoff after each failed call, up to ten seconds, and heartbeats do not reset it. A follower that returns
// would get no entries for that long, and a second failure meanwhile would stall commits. Blocking makes any absence one failure.
func (w *watched) awaitReturn(id raft.ServerID, term uint64) {
	since, hurried := w.calls.Load(), w.hurried.wait()
	poll := time.NewTicker(absencePoll)
	defer poll.Stop()
	for !w.followed(id, term, since) && w.replicates(id, term) {
		select {
		case <-poll.C:
		case <-hurried:
			return
		}
	}
}

// hurry unblocks awaitReturn. A leadership transfer to an absent follower may wait for it, and rejects all proposals meanwhile.
func (w *watched) hurry() { w.hurried.notify() }

// heartbeatsPerTimeout is fixed in raft.
const heartbeatsPerTimeout = 10

// needsNoHeartbeat reports whether entries have just done a heartbeat's work. Raft then hears of a response that the follower has not
// given. That only extends its lease by one beat, because a read relies on the calls that were really made.
func (w *watched) needsNoHeartbeat(id raft.ServerID, term uint64) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	m := w.followers[id]
	isFed := m.term == term && time.Since(m.fed) < w.beat
	return isFed && w.confirming.Load() == 0
}
