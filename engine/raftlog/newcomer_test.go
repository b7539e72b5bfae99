package raftlog

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/payhub/payhub/engine/partition"
	"github.com/payhub/payhub/internal/testkit"
)

// lossOfADisk commits an entry on two of three nodes while the third is away, then one of the two
// loses its disk, and the other one is away. Back comes the one without the disk, as again says,
// and the one that was away.
func lossOfADisk(t *testing.T, again func(c *lan, lost *member, voters []raft.Server)) (c *lan, survived *member) {
	c = newLAN(t, 3, func(conf *ReplicaConfig) { conf.Heartbeat = time.Second })
	l := c.put("k1", "before")
	c.agree(c.members...)
	var voters []raft.Server
	var away, lost *member
	for _, m := range c.members {
		voters = append(voters, voter(m))
		switch {
		case m == l:
		case away == nil:
			away = m
		default:
			lost = m
		}
	}
	away.layer.setCut(true)
	c.put("k2", "acknowledged") // by the leader and by the one that will lose its disk
	c.agree(lost)
	l.layer.setCut(true)
	testkit.Eventually(t, "the leader without followers gives up", func() bool { return l.Raft().State() != raft.Leader })
	lost.erase(t)
	again(c, lost, voters)
	away.layer.setCut(false)
	return c, l
}

func TestANodeThatComesBackWithAnEmptyDiskUnderItsOldIdentityLosesACommittedEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var identity []byte
		c, old := lossOfADisk(t, func(c *lan, lost *member, voters []raft.Server) {
			identity = []byte(`{"format":1,"node":` + string(lost.layer.id[0]) + `,"generation":"` + string(lost.layer.id[2:]) + `"}`)
			must(t, os.WriteFile(filepath.Join(lost.data, "node.json"), identity, 0o644))
			n, err := OpenNode(lost.data, NodeOptions{ID: int32(lost.layer.id[0] - '0'), SegmentBytes: 1 << 20})
			must(t, err)
			lost.running = &running{node: n}
			c.replica(lost, voters)
		})
		defer c.stop()
		now := c.leader(old) // the two that do not have the entry elect one of them
		now.put(t, "k3", "after")
		if now.value("k2") != "" {
			t.Fatal("the entry is there: this test no longer shows what it is meant to")
		}
		t.Log("an acknowledged entry is lost: that is why an empty disk is a new generation")
	})
}

func TestANodeWithAnEmptyDiskIsANewGenerationAndNothingIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, old := lossOfADisk(t, func(c *lan, lost *member, voters []raft.Server) {
			before := lost.layer.id
			n, err := OpenNode(lost.data, NodeOptions{ID: int32(before[0] - '0'), SegmentBytes: 1 << 20})
			must(t, err)
			lost.running = &running{node: n}
			if n.ServerID() == raft.ServerID(before) {
				t.Fatal("the empty disk has the old identity")
			}
			c.replica(lost, nil)
		})
		defer c.stop()
		for _, m := range c.members { // without the entry nobody comes to lead
			if m == old {
				continue
			}
			entry, rows := batch("k3", "x")
			if err := m.Propose(m.Term(), entry, rows); !errors.Is(err, partition.ErrNotLeader) {
				t.Errorf("%s answers %v", m.node.ServerID(), err)
			}
		}
		old.layer.setCut(false)
		l := c.put("k3", "after")
		if l.value("k2") != "acknowledged" {
			t.Error("the acknowledged entry is lost")
		}
		// The coordinator's steps: the old generation out, the new one in, a vote when it has caught up.
		var fresh *member
		for _, m := range c.members {
			if !l.Voter(m.node.ServerID()) {
				fresh = m
			}
		}
		for _, s := range l.Members().Servers {
			if s.ID[0] == fresh.node.ServerID()[0] {
				must(t, l.Remove(s.ID))
			}
		}
		must(t, l.AddNonvoter(fresh.node.ServerID()))
		testkit.Eventually(t, "it catches up", func() bool { ok, _ := l.CaughtUp(fresh.node.ServerID()); return ok })
		must(t, l.AddVoter(fresh.node.ServerID()))
		c.agree(fresh)
		if fresh.value("k2") != "acknowledged" {
			t.Error("the new generation does not have the entry")
		}
	})
}
