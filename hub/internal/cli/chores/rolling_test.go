//go:build integration || slow

package chores

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/gateway/actuator"
)

func (c *fakeCluster) rolling(target program) *rolling {
	return &rolling{runner: runner{out: io.Discard, timeout: 2 * time.Minute}, cluster: c, hosts: c, known: []int32{0, 1, 2}, target: target}
}

func (c *fakeCluster) upgrade() error { return c.rolling(current).run(c.t.Context()) }

func (c *fakeCluster) expectUpgraded() {
	for id, n := range c.nodes {
		if n.runs != current || !n.isUp() {
			c.t.Errorf("node %d is %+v", id, n)
		}
	}
}

func TestAnUpgradeIsKilledAtEachMoment(t *testing.T) {
	killedAtEachMoment(t, func(*fakeCluster) {}, (*fakeCluster).upgrade, func(c *fakeCluster) {
		c.expectUpgraded()
		if n := c.count("restart"); n > len(c.nodes)+1 {
			c.t.Errorf("%d restarts; only the interrupted one may be repeated", n)
		}
	})
}

func TestARestartIsKilledAtEachMoment(t *testing.T) {
	restart := func(c *fakeCluster) error { return c.rolling(program{}).run(c.t.Context()) }
	needsRestart := func(c *fakeCluster) {
		for _, n := range c.nodes {
			n.warnings = []string{"an edit needs a restart"}
		}
	}
	for _, prepare := range []func(*fakeCluster){func(*fakeCluster) {}, needsRestart} {
		killedAtEachMoment(t, prepare, restart, (*fakeCluster).expectUpgraded)
	}
}

// Each problem also stops a second run, and none outlasts its repair.
func TestAnUpgradeStopsAtTheFirstProblem(t *testing.T) {
	for want, c := range map[string]struct {
		harm      func(*fakeCluster)
		restarted []int
	}{
		"step 1 of 6: after 2m0s":   {harm: func(c *fakeCluster) { c.nodes[1].started, c.nodes[2].started = time.Time{}, time.Time{} }},
		"change 7":                  {harm: func(c *fakeCluster) { c.change = &actuator.PendingChange{ID: 7} }},
		"--accept downtime":         {harm: func(c *fakeCluster) { c.factor = 2 }},
		"upgraded as a whole":       {harm: func(c *fakeCluster) { c.format-- }},
		"node 3 is a member":        {harm: func(c *fakeCluster) { c.nodes = append(c.nodes, c.nodes[0]) }},
		"--accept no-backup":        {harm: func(c *fakeCluster) { c.failing = "back up" }},
		"node 1 was not stopped":    {func(c *fakeCluster) { c.failing = "install 1" }, []int{0}},
		"node 1: it is down":        {func(c *fakeCluster) { c.nodes[1].startsBadly = "crash" }, []int{0, 1}},
		"node 0 warns: a tenant's":  {func(c *fakeCluster) { c.nodes[0].startsBadly = "warn" }, []int{0}},
		"started with payhub 1.0.0": {func(c *fakeCluster) { c.nodes[2].startsBadly = "old" }, []int{0, 1, 2}},
	} {
		synctest.Test(t, func(t *testing.T) {
			cluster := newFake(t)
			c.harm(cluster)
			for range 2 {
				if err := cluster.upgrade(); err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("got %v, want %q", err, want)
				}
			}
			for id, call := range []string{"restart 0", "restart 1", "restart 2"} {
				if slices.Contains(cluster.calls, call) != slices.Contains(c.restarted, id) {
					t.Errorf("%s: the calls are %q, want restarts of %v", want, cluster.calls, c.restarted)
				}
			}
			cluster.nodes, cluster.change, cluster.factor, cluster.format, cluster.failing = cluster.nodes[:3], nil, 3, dataformat.OldestWritten, ""
			for _, n := range cluster.nodes {
				n.startsBadly = ""
			}
			cluster.nodes[2].started = time.Now().Add(-time.Hour)
			if err := cluster.upgrade(); err != nil {
				t.Errorf("%s, once it is repaired: %v", want, err)
			}
			cluster.expectUpgraded()
		})
	}
}

func TestAnUpgradePrintsItsPlanAndTheRaise(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFake(t)
		run := func(dryRun bool) string {
			var out strings.Builder
			r := c.rolling(current)
			r.out, r.dryRun = &out, dryRun
			if err := r.run(t.Context()); err != nil {
				t.Error(err)
			}
			return out.String()
		}
		if out := run(true); !strings.Contains(out, "5  restart node 2") || len(c.calls) > 0 {
			t.Errorf("a dry run has called %q:\n%s", c.calls, out)
		}
		for _, want := range []string{"[5/6] restart node 2", "Every node already runs 1.1.0"} {
			if out := run(false); !strings.Contains(out, want) || !strings.Contains(out, "payhub cluster raise-format") {
				t.Errorf("want %q and the raise in:\n%s", want, out)
			}
		}
	})
}

// Kubernetes restarts the highest pod even if another is down.
func TestARolloutNeedsEveryLowerPod(t *testing.T) {
	for down, mayBegin := range []bool{false, false, true} {
		synctest.Test(t, func(t *testing.T) {
			c, begun := newFake(t), errors.New("the rollout has begun")
			c.nodes[down].started = time.Time{}
			r := c.rolling(current)
			r.rollOut = func(context.Context) error { return begun }
			if err := r.run(t.Context()); errors.Is(err, begun) != mayBegin {
				t.Errorf("with node %d down: %v", down, err)
			}
		})
	}
}
