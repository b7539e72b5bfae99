//go:build integration || slow

package node

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit"
)

func TestAReplicaCatchesUpOnceWithWhatItFirstHeard(t *testing.T) {
	h := &Hosted{ID: 1}
	for _, step := range []struct {
		leaderEnd, applied, lag uint64
		caughtUp, keepsUp       bool
	}{
		{leaderEnd: 500, applied: 100, keepsUp: true},
		{leaderEnd: 600, applied: 400, lag: 200},
		{leaderEnd: 490, applied: 480, lag: 10}, // another leader
		{leaderEnd: 700, applied: 490, lag: 10, caughtUp: true, keepsUp: true},
		{leaderEnd: 5000, applied: 500, lag: 210, caughtUp: true, keepsUp: true},
		{leaderEnd: 6000, applied: 500, lag: 4500, caughtUp: true},
	} {
		h.lag.report(step.leaderEnd, step.applied)
		if lag, caughtUp := h.lag.read(); lag != step.lag || caughtUp != step.caughtUp || h.keepsUp() != step.keepsUp {
			t.Errorf("%+v: the lag is %d, caught up: %t, keeps up: %t", step, lag, caughtUp, h.keepsUp())
		}
	}
}

func TestARestartedNodeHasWhatItMissedWhenItHasCaughtUp(t *testing.T) {
	w := newWorld(t, shape{nodes: 3, partitions: 1, factor: 3})
	w.deploy(w.node(0))
	w.stop(2)
	for range 50 {
		w.create(w.node(0), 1)
	}
	committed := w.awaitLeader(1).partition(1).Replica.Store().AppliedIndex()
	w.start(2)
	restarted := w.node(2)
	testkit.Succeeds(t, "the node catches up", restarted.CaughtUp)
	if applied := restarted.partition(1).Replica.Raft().AppliedIndex(); applied < committed {
		t.Errorf("the node has caught up at entry %d of %d", applied, committed)
	}
	w.waitFor("the latch closes", testkit.True(restarted.caughtUp.Load))
	w.stop(0, 1)
	if err := restarted.CaughtUp(); err != nil {
		t.Errorf("without its leader, the node catches up again: %v", err)
	}
}
