//go:build integration || slow

package chores

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/ops"
)

var released, current = program{"1.0.0", dataformat.OldestWritten}, program{"1.1.0", dataformat.OldestWritten + 1}

const (
	startTime    = 5 * time.Second
	approvalTime = 20 * time.Minute
)

type fakeNode struct {
	runs, installed program
	// started is zero while the node is down.
	started  time.Time
	warnings []string
	// data is old, half or restored.
	data string
	// startsBadly is what goes wrong with each further start, if anything: crash, warn, or old for a program that is not installed.
	startsBadly string
}

// fakeCluster implements all that a chore calls. It fails the test for each call that would lose a quorum or data.
type fakeCluster struct {
	t     *testing.T
	nodes []*fakeNode
	// calls lists those with an effect. The run is killed at the moment killAt, of which each call has two.
	calls           []string
	moments, killAt int
	// failing is the start of the calls that fail.
	failing string

	format, factor int
	change         *actuator.PendingChange
	backupAt       time.Time

	// isLost is true until a restored cluster has formed, which sets restoredAt.
	isLost, isSetBack, isReplayed bool
	restoredAt                    time.Time
	recoveries                    []time.Time
	result                        contract.ActionState
}

type killed struct{}

func newFake(t *testing.T) *fakeCluster {
	c := &fakeCluster{t: t, format: dataformat.OldestWritten, factor: 3, result: contract.ActionStateDone}
	for id := range 3 {
		started := time.Now().Add(time.Duration(id-10) * time.Hour)
		c.nodes = append(c.nodes, &fakeNode{runs: released, installed: released, started: started, data: "old"})
	}
	return c
}

func (c *fakeCluster) moment() {
	if c.moments++; c.moments == c.killAt {
		panic(killed{})
	}
}

func (c *fakeCluster) do(call string, effect func()) error {
	c.moment()
	if c.failing != "" && strings.HasPrefix(call, c.failing) {
		return errors.New(call + " has failed")
	}
	c.calls = append(c.calls, call)
	effect()
	c.moment()
	return nil
}

func (c *fakeCluster) count(prefix string) int {
	return len(slices.DeleteFunc(slices.Clone(c.calls), func(call string) bool { return !strings.HasPrefix(call, prefix) }))
}

// killedAtEachMoment runs a chore on a new cluster for each moment, kills it there, and runs it again at once and after a while.
func killedAtEachMoment(t *testing.T, prepare func(*fakeCluster), chore func(*fakeCluster) error, check func(*fakeCluster)) {
	for moment, isKilled := 1, true; isKilled && !t.Failed(); moment++ {
		for _, pause := range []time.Duration{0, time.Hour} {
			synctest.Test(t, func(t *testing.T) {
				c := newFake(t)
				prepare(c)
				c.killAt = moment
				err := func() error {
					defer func() {
						cause := recover()
						if _, isKilled = cause.(killed); cause != nil && !isKilled {
							panic(cause)
						}
					}()
					return chore(c)
				}()
				if isKilled {
					time.Sleep(pause)
					err = chore(c)
				}
				if check(c); err != nil || t.Failed() {
					t.Errorf("killed at moment %d, and run again after %s: %v\n%s", moment, pause, err, strings.Join(c.calls, "\n"))
				}
			})
		}
	}
}

func (n *fakeNode) isUp() bool { return !n.started.IsZero() && time.Since(n.started) >= startTime }

func (c *fakeCluster) ready(_ context.Context, id int32) error {
	if c.nodes[id].started.IsZero() {
		return downError{errors.New("it is down")}
	}
	up := slices.DeleteFunc(slices.Clone(c.nodes), func(n *fakeNode) bool { return !n.isUp() })
	if c.isLost && len(up) == len(c.nodes) && up[0].data == "restored" {
		c.isLost, c.isSetBack, c.restoredAt = false, false, time.Now()
	}
	hasCluster := !c.isLost || c.isSetBack && c.nodes[id].data == "old"
	if !c.nodes[id].isUp() || 2*len(up) < len(c.nodes) || !hasCluster {
		return notReadyError{errors.New("it is not ready")}
	}
	return nil
}

func (c *fakeCluster) state(ctx context.Context, id int32) nodeState {
	c.moment()
	n, problem := c.nodes[id], c.ready(ctx, id)
	if n.started.IsZero() {
		return nodeState{problem: problem}
	}
	return nodeState{program: n.runs, started: float64(n.started.UnixNano()) / 1e9, problem: problem, warnings: n.warnings}
}

func (c *fakeCluster) topology(context.Context) (actuator.Topology, error) {
	t := actuator.Topology{DataFormat: c.format, PendingChange: c.change}
	for id := range c.nodes {
		b := actuator.Broker{ID: int32(id)}
		if id < c.factor {
			b.Partitions = []actuator.BrokerPartition{{ID: 1}}
		}
		t.Brokers = append(t.Brokers, b)
	}
	return t, nil
}

func (c *fakeCluster) newestBackup(context.Context) (time.Time, error) {
	if time.Now().Before(c.backupAt) {
		return time.Time{}, errBackupInProgress
	}
	return c.backupAt, nil
}

func (c *fakeCluster) backUp(context.Context) error {
	err := c.do("back up", func() { c.backupAt = time.Now().Add(time.Minute) })
	time.Sleep(time.Until(c.backupAt))
	return err
}

func (c *fakeCluster) rebalance(context.Context) error { return c.do("rebalance", func() {}) }

func (c *fakeCluster) prepare(_ context.Context, id int32) error {
	return c.do(fmt.Sprint("install ", id), func() {
		if c.nodes[id].startsBadly != "old" {
			c.nodes[id].installed = current
		}
	})
}

func (c *fakeCluster) control(ctx context.Context, verb string, id int32) error {
	n := c.nodes[id]
	return c.do(fmt.Sprint(verb, " ", id), func() {
		if verb == verbRestart {
			c.expectSafeRestart(ctx, id)
			n.started = time.Time{}
			c.moment() // A given command may be killed between its stop and its start.
			time.Sleep(time.Second)
		}
		if verb == verbStart && slices.ContainsFunc(c.nodes, func(n *fakeNode) bool { return n.data != "restored" }) {
			c.t.Errorf("node %d starts before all are restored", id)
		}
		if n.started = (time.Time{}); verb == verbStop || n.startsBadly == "crash" {
			return
		}
		n.runs, n.started, n.warnings = n.installed, time.Now(), nil
		if n.startsBadly == "warn" {
			n.warnings = []string{"a tenant's payments are rejected"}
		}
	})
}

func (c *fakeCluster) expectSafeRestart(ctx context.Context, id int32) {
	for other := range int32(len(c.nodes)) {
		if other != id && c.ready(ctx, other) != nil {
			c.t.Errorf("node %d stops while node %d is not ready", id, other)
		}
	}
	if c.backupAt.IsZero() || time.Now().Before(c.backupAt) {
		c.t.Errorf("node %d stops without a backup", id)
	}
}

func (c *fakeCluster) backup(_ context.Context, id int32, out io.Writer, args ...string) error {
	call := fmt.Sprint(strings.Join(args, " "), " on ", id)
	return c.do(call, func() {
		isRunning := slices.ContainsFunc(c.nodes, func(n *fakeNode) bool { return !n.started.IsZero() })
		switch {
		case slices.Contains(args, "--print-members"):
			fmt.Fprintln(out, "0,1,2")
		case isRunning, args[0] == "restore" && !c.isReplayed:
			c.t.Errorf("%s comes too early", call)
		case args[0] == "replay":
			c.isReplayed, c.isLost = true, true
		case !slices.Contains(args, "--dry-run"):
			c.nodes[id].data = "half"
			c.moment()
			c.nodes[id].data = "restored"
		}
	})
}

func (c *fakeCluster) isRecovered() bool {
	isApproved := func(requested time.Time) bool { return time.Since(requested) >= approvalTime }
	return c.result == contract.ActionStateDone && slices.ContainsFunc(c.recoveries, isApproved)
}

func (c *fakeCluster) restoreStatus(context.Context, int32) (backoffice.RestoreStatus, error) {
	c.moment()
	s := backoffice.RestoreStatus{
		State: backoffice.RestoreAwaitsRecovery, RestoredAt: c.restoredAt.UnixMilli(), TimeZones: map[string]string{"a": "UTC", "b": "UTC"},
	}
	switch {
	case c.isSetBack:
		s = backoffice.RestoreStatus{State: backoffice.RestoreSetBack}
	case c.restoredAt.IsZero():
		s = backoffice.RestoreStatus{}
	case c.isRecovered():
		s.State = backoffice.RestoreRecovered
	}
	return s, nil
}

func (c *fakeCluster) recovery(ctx context.Context, id int32, _ time.Time) (ops.Action, error) {
	if last := len(c.recoveries) - 1; last < 0 || time.Since(c.recoveries[last]) >= approvalTime {
		if err := c.do("request the recovery", func() { c.recoveries = append(c.recoveries, time.Now()) }); err != nil {
			return ops.Action{}, err
		}
	}
	return c.action(ctx, id, "")
}

func (c *fakeCluster) action(context.Context, int32, string) (a ops.Action, err error) {
	if a.State = contract.ActionStateWaiting; time.Since(c.recoveries[len(c.recoveries)-1]) >= approvalTime {
		a.State = c.result
	}
	return a, nil
}

func (c *fakeCluster) reconcile(_ context.Context, _ int32, tenant, _ string) error {
	return c.do("reconcile "+tenant, func() {
		if !c.isRecovered() {
			c.t.Error("a reconciliation comes before the recovery")
		}
	})
}

func (c *fakeCluster) printFindings(context.Context, int32) error { return c.do("doctor", func() {}) }
