package raftlog

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"
)

// It also tells when a new version of raft no longer has what await relies on.
func TestWhatRaftLeavesUnansweredEndsWithTheReplica(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, leader, _ := threeVoters(t, func() {})
		leader.setCut(true)
		rf, ended := leader.r.Raft(), &Replica{stop: make(chan struct{})}
		close(ended.stop)
		if err := ended.await(rf.Barrier(0)); !errors.Is(err, raft.ErrRaftShutdown) {
			t.Errorf("a barrier was waited for until: %v", err)
		}
		b.end()
		for range 20 { // every other one is put into a queue that nobody reads any more
			if err := leader.r.await(rf.VerifyLeader()); !errors.Is(err, raft.ErrRaftShutdown) {
				t.Errorf("error %v", err)
			}
		}
	})
}
