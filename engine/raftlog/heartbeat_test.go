package raftlog

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// accepting is a follower that accepts every call.
type accepting struct {
	transport
	heartbeats int
}

func (a *accepting) AppendEntries(
	_ raft.ServerID, _ raft.ServerAddress, r *raft.AppendEntriesRequest, to *raft.AppendEntriesResponse,
) error {
	if len(r.Entries) == 0 {
		a.heartbeats++
	}
	to.Success = true
	return nil
}

func TestEntriesReplaceHeartbeatsButConfirmNoLaterRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const beat = 30 * time.Millisecond
		follower := &accepting{}
		w := watch(follower, func(raft.ServerID, uint64) bool { return true }, beat)
		send := func(term uint64, entries ...*raft.Log) {
			var response raft.AppendEntriesResponse
			must(t, w.AppendEntries("1", "1", &raft.AppendEntriesRequest{Term: term, Entries: entries}, &response))
			if !response.Success {
				t.Fatal("the call is not accepted")
			}
		}
		expect := func(when string, heartbeats int) {
			if follower.heartbeats != heartbeats {
				t.Fatalf("%s, the follower has got %d heartbeats and not %d", when, follower.heartbeats, heartbeats)
			}
		}
		send(1, &raft.Log{Index: 1})
		read := w.calls.Load()
		send(1)
		expect("right after entries", 0)
		if w.followed("1", 1, read) {
			t.Error("a heartbeat that was not sent confirms a read")
		}
		w.confirming.Add(1)
		send(1)
		expect("while a read waits", 1)
		w.confirming.Add(-1)
		time.Sleep(beat)
		send(1)
		send(1)
		expect("at rest", 3)
		send(1, &raft.Log{Index: 2})
		send(2)
		expect("in a new term", 4)
	})
}
