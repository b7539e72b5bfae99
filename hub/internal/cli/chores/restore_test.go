//go:build integration || slow

package chores

import (
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

func (c *fakeCluster) restoring() *restore {
	r := &restore{runner: runner{out: io.Discard, timeout: time.Minute}, hub: c, known: []int32{0, 1, 2}}
	r.planData = dataRestore{restore: r, hosts: c}.plan
	return r
}

func (c *fakeCluster) restore() error { return c.restoring().run(c.t.Context()) }

// lose leaves some nodes running.
func (c *fakeCluster) lose(running int) {
	c.isLost = true
	for _, n := range c.nodes[running:] {
		n.started = time.Time{}
	}
}

func TestARestoreIsKilledAtEachMoment(t *testing.T) {
	for name, loss := range map[string]func(*fakeCluster){
		"all nodes are down":    func(c *fakeCluster) { c.lose(0) },
		"one node has survived": func(c *fakeCluster) { c.lose(1) },
		"the nodes began empty": func(c *fakeCluster) { c.isLost, c.isSetBack = true, true },
	} {
		t.Run(name, func(t *testing.T) {
			killedAtEachMoment(t, loss, (*fakeCluster).restore, func(c *fakeCluster) {
				if len(c.recoveries) != 1 || !c.isRecovered() || c.count("reconcile b") == 0 || c.count("doctor") == 0 {
					c.t.Errorf("%d recoveries were requested, or a check is missing", len(c.recoveries))
				}
				if all := slices.Index(c.calls, "start 2"); slices.Contains(c.calls[all+1:], "stop 0") {
					c.t.Error("a restored cluster was restored again")
				}
			})
		})
	}
}

func TestARestoreStopsAtTheFirstProblem(t *testing.T) {
	lostWith := func(failing string) func(*fakeCluster) {
		return func(c *fakeCluster) {
			c.lose(0)
			c.failing = failing
		}
	}
	restoredLongAgo := func(c *fakeCluster) {
		c.restoredAt = time.Now().Add(-2 * resumeWindow)
		c.recoveries = []time.Time{c.restoredAt}
	}
	rejected := func(c *fakeCluster) {
		c.lose(0)
		c.result = contract.ActionStateRefused
	}
	for _, c := range []struct {
		harm        func(*fakeCluster)
		want, never string
	}{
		{func(*fakeCluster) {}, "reports no loss; --force", "stop"},
		{restoredLongAgo, "reports no loss; --force", "stop"},
		{lostWith("replay --print-members"), "nothing was changed", "stop"},
		{lostWith("stop 2"), "stop 2 has failed", "replay --work"},
		{lostWith("restore --replace --members 0,1,2 --dry-run on 2"), "has failed", "restore --replace --members 0,1,2 on"},
		{lostWith("restore --replace --members 0,1,2 on 2"), "has failed", "start"},
		{rejected, "the recovery is REFUSED", "reconcile"},
		{lostWith("reconcile a"), "books are not proven: a on 2000-01-01", "doctor"},
	} {
		synctest.Test(t, func(t *testing.T) {
			cluster := newFake(t)
			c.harm(cluster)
			if err := cluster.restore(); err == nil || !strings.Contains(err.Error(), c.want) || cluster.count(c.never) > 0 {
				t.Errorf("got %v after %q; want %q, and no %s", err, cluster.calls, c.want, c.never)
			}
		})
	}
}

func TestARestoreTakesAnotherNodeIfAMachineIsGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFake(t)
		c.failing = "replay --print-members on 0"
		r := c.restoring()
		r.force = true
		if err := r.run(t.Context()); err != nil || c.count("restore --replace --members 0,1,2 on") != 3 {
			t.Errorf("%v after %q", err, c.calls)
		}
		r.known = []int32{0, 1}
		if err := r.run(t.Context()); err == nil || !strings.Contains(err.Error(), "the folder node-2 is missing") {
			t.Errorf("without a member's folder: %v", err)
		}
	})
}

func TestTheDaysOfALossAreThoseOfTheTenant(t *testing.T) {
	lost := time.Date(2030, 1, 31, 22, 0, 0, 0, time.UTC)
	status := backoffice.RestoreStatus{BackupAt: lost.UnixMilli(), RestoredAt: lost.Add(3 * time.Hour).UnixMilli()}
	for hours, want := range map[int]string{-5: "2030-01-31", 0: "2030-01-31 2030-02-01", 3: "2030-02-01"} {
		if got := strings.Join(daysOfLoss(status, time.FixedZone("", hours*3600)), " "); got != want {
			t.Errorf("at UTC%+d: %s, want %s", hours, got, want)
		}
	}
}
