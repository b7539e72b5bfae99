//go:build integration || slow

package node

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"
)

func TestALeaderIgnoresAJumpOfItsClockUntilMostNodesAgree(t *testing.T) {
	var skews [3]atomic.Int64
	w := newWorld(t, shape{nodes: 3, partitions: 1, factor: 3, change: func(c *Config) {
		skew := &skews[c.ID]
		c.HandBackAfter, c.Now = time.Second, func() time.Time { return time.Now().Add(time.Duration(skew.Load())).Round(0) }
	}})
	w.deploy(w.node(0))
	w.waitFor("node 0 leads", w.leads(1, 0))

	skews[0].Store(int64(5 * time.Minute))
	w.create(w.node(0), 1)
	w.waitFor("another node leads", func() error {
		if leader := w.leader(1); leader == nil || leader == w.node(0) {
			return fmt.Errorf("its clock has jumped: %t", w.node(0).ClockJumped())
		}
		return nil
	})
	w.create(w.node(1), 1)
	if _, ahead := w.node(1).TimeAhead(); ahead > MaxClockJump {
		t.Fatalf("the partition's time is %s ahead", ahead)
	}

	skews[1].Store(int64(5 * time.Minute))
	w.waitFor("the two nodes trust their clocks", func() error {
		if w.node(0).ClockJumped() || w.node(1).ClockJumped() {
			return errors.New("one of them still ignores the jump")
		}
		return nil
	})
}

func TestALeaderWithAWrongClockKeepsTheLeadIfNoReplicaCanLead(t *testing.T) {
	var skew atomic.Int64
	w := newWorld(t, shape{nodes: 3, partitions: 1, factor: 3, change: func(c *Config) {
		if c.ID == 0 {
			c.Now = func() time.Time { return time.Now().Add(time.Duration(skew.Load())).Round(0) }
		} else {
			c.MinFree = 1 << 62
		}
	}})
	w.waitFor("node 0 leads", w.leads(1, 0))
	leader := w.node(0)
	w.deploy(leader)

	skew.Store(int64(5 * time.Minute))
	for range 3 {
		leader.evade(leader.askDisks())
		if err := w.leads(1, 0)(); err != nil {
			t.Fatal(err)
		}
		w.create(leader, 1)
	}
	if _, ahead := w.node(1).TimeAhead(); !leader.ClockJumped() || ahead > MaxClockJump {
		t.Errorf("the leader ignores the jump: %t, and the partition's time is %s ahead", leader.ClockJumped(), ahead)
	}
}

func TestANodeAloneFollowsItsClockAndReportsAPartitionThatIsAhead(t *testing.T) {
	var skew atomic.Int64
	w := newWorld(t, shape{nodes: 1, partitions: 1, factor: 1, change: func(c *Config) {
		c.Now = func() time.Time { return time.Now().Add(time.Duration(skew.Load())).Round(0) }
	}})
	w.deploy(w.node(0))
	skew.Store(int64(time.Hour))
	w.waitFor("the node trusts its clock", func() error {
		if w.node(0).ClockJumped() {
			return errors.New("it still ignores the jump")
		}
		return nil
	})
	w.create(w.node(0), 1)
	skew.Store(0)
	if partition, ahead := w.node(0).TimeAhead(); partition != 1 || ahead < 50*time.Minute {
		t.Errorf("partition %d is %s ahead", partition, ahead)
	}
}
