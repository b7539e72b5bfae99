package chores

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// The risks that --accept can name.
const (
	riskNoBackup = "no-backup"
	riskDowntime = "downtime"
	riskWarnings = "warnings"
)

const (
	// recentBackup spares a repeated run its backup.
	recentBackup = 15 * time.Minute
	// settleTime lets the warnings of a start pass.
	settleTime = 30 * time.Second
	// minReplicas is the fewest with which a partition keeps its quorum while one node is down.
	minReplicas = 3
)

// program identifies a build. Two builds without a version still differ in the newest data format that they read.
type program struct {
	version string
	format  int
}

// nodeState is what a node reports of itself. A field is zero if it could not be read.
type nodeState struct {
	program
	// started is the start of its process, in Unix seconds by its own clock.
	started float64
	// problem is nil if the node is ready, and its replicas keep up.
	problem  error
	warnings []string
}

// managedCluster is what a rolling restart needs of the nodes' management listeners.
type managedCluster interface {
	topology(ctx context.Context) (actuator.Topology, error)
	state(ctx context.Context, id int32) nodeState
	// newestBackup returns the zero time if none is complete, and an error while one is in progress.
	newestBackup(ctx context.Context) (time.Time, error)
	backUp(ctx context.Context) error
	rebalance(ctx context.Context) error
}

// restarter restarts single nodes.
type restarter interface {
	// prepare installs and checks what the node will start with, while it still runs.
	prepare(ctx context.Context, id int32) error
	control(ctx context.Context, verb string, id int32) error
}

// rolling restarts the members of a cluster, one at a time.
type rolling struct {
	runner
	cluster managedCluster
	// Either hosts is set, or rollOut, which has Kubernetes restart the pods from the highest id down.
	hosts   restarter
	rollOut func(context.Context) error
	// known are the nodes that have an address.
	known []int32
	// target is zero unless this is an upgrade.
	target   program
	accepted []string

	members []int32
}

func (r *rolling) isUpgrade() bool { return r.target != program{} }

func (r *rolling) accepts(risk string) bool { return slices.Contains(r.accepted, risk) }

func (r *rolling) run(ctx context.Context) error {
	t, err := r.cluster.topology(ctx)
	if err != nil {
		return err
	}
	r.members = memberIDs(t)
	if err := r.checkShape(t); err != nil {
		return err
	}
	states := map[int32]nodeState{}
	for _, id := range r.members {
		states[id] = r.cluster.state(ctx, id)
	}
	r.printStates(states)
	if pending := r.pending(states); len(pending) == 0 {
		r.printf("Every node already runs %s.", r.target.version)
	} else if err := r.carryOut(ctx, r.plan(pending, states)); err != nil || r.dryRun {
		return err
	}
	if t.DataFormat < r.target.format {
		r.printf("The cluster still writes data format %d, so you can roll back. To turn the new features on, run payhub cluster raise-format.",
			t.DataFormat)
		r.printf("payhub doctor names the flows and agreements that stay lenient until you deploy them again.")
	}
	return nil
}

func memberIDs(t actuator.Topology) (ids []int32) {
	for _, b := range t.Brokers {
		ids = append(ids, b.ID)
	}
	slices.Sort(ids)
	return ids
}

// checkShape finds what no waiting repairs.
func (r *rolling) checkShape(t actuator.Topology) error {
	if r.isUpgrade() && t.DataFormat < dataformat.OldestWritten {
		return fmt.Errorf("a cluster on data format %d must be upgraded as a whole, unless payhub cluster raise-format can first raise it "+
			"to %d: see docs/guides/operate/cluster.md", t.DataFormat, dataformat.OldestWritten)
	}
	replicas := map[int32]int{}
	for _, b := range t.Brokers {
		if !slices.Contains(r.known, b.ID) {
			return fmt.Errorf("node %d is a member, and neither the installation nor --nodes has it", b.ID)
		}
		for _, p := range b.Partitions {
			replicas[p.ID]++
		}
	}
	for partition := range int32(len(replicas)) {
		if count := replicas[partition+1]; count < minReplicas && !r.accepts(riskDowntime) {
			return fmt.Errorf("partition %d has %d of the %d replicas that keep it running during a restart; --accept %s goes on regardless",
				partition+1, count, minReplicas, riskDowntime)
		}
	}
	return nil
}

func (r *rolling) printStates(states map[int32]nodeState) {
	var rows [][]string
	for _, id := range r.members {
		s := states[id]
		health := cmp.Or(strings.Join(s.warnings, "; "), "healthy")
		if s.problem != nil {
			health = reason(s.problem)
		}
		rows = append(rows, []string{fmt.Sprint(id), s.version, kit.TimeText(int64(s.started * 1000)), health})
	}
	kit.Table(r.out, []string{"NODE", "VERSION", "STARTED", "HEALTH"}, rows)
}

// pending orders the nodes to restart so that a repeated run continues with the node at which the last one stopped. That is a node
// with a problem, or else the youngest one with warnings, or else the oldest one.
func (r *rolling) pending(states map[int32]nodeState) []int32 {
	const hasProblem, hasWarnings, isSound = 0, 1, 2
	rank := func(id int32) (int, float64) {
		switch s := states[id]; {
		case s.problem != nil:
			return hasProblem, 0
		case len(s.warnings) > 0 && !r.accepts(riskWarnings):
			return hasWarnings, -s.started
		default:
			return isSound, s.started
		}
	}
	pending := slices.DeleteFunc(slices.Clone(r.members), func(id int32) bool {
		class, _ := rank(id)
		return class == isSound && states[id].program == r.target
	})
	slices.SortStableFunc(pending, func(a, b int32) int {
		classA, timeA := rank(a)
		classB, timeB := rank(b)
		return cmp.Or(cmp.Compare(classA, classB), cmp.Compare(timeA, timeB))
	})
	return pending
}

func (r *rolling) plan(pending []int32, states map[int32]nodeState) []step {
	first := pending[0]
	if r.rollOut != nil && !r.accepts(riskDowntime) {
		first = slices.Max(r.members) // Kubernetes begins there, even if another pod is down.
	}
	plan := []step{{"check the cluster's health", func(ctx context.Context) error { return r.awaitOthers(ctx, first) }}}
	if !r.accepts(riskNoBackup) {
		plan = append(plan, step{fmt.Sprintf("take a backup, unless one is under %.0f minutes old", recentBackup.Minutes()), r.ensureBackup})
	}
	if r.rollOut != nil {
		plan = append(plan, r.planRollOut(pending, states)...)
	} else {
		for _, id := range pending {
			restart := func(ctx context.Context) error { return r.restart(ctx, id) }
			plan = append(plan, step{fmt.Sprintf("restart node %d, which first hands its leaderships over", id), restart})
		}
	}
	return append(plan, step{"return the leaderships to their preferred nodes", r.cluster.rebalance})
}

func (r *rolling) planRollOut(pending []int32, before map[int32]nodeState) []step {
	plan := []step{{"have Kubernetes restart the pods in turn", func(ctx context.Context) error {
		if !r.isUpgrade() { // What an earlier rollout has restarted since the plan does not count.
			for _, id := range pending {
				before[id] = r.cluster.state(ctx, id)
			}
		}
		return r.rollOut(ctx)
	}}}
	for _, id := range slices.Backward(slices.Sorted(slices.Values(pending))) {
		wait := func(ctx context.Context) error { return r.awaitRestart(ctx, id, before[id]) }
		plan = append(plan, step{fmt.Sprint("wait for node ", id), wait})
	}
	return plan
}

func (r *rolling) ensureBackup(ctx context.Context) error {
	var newest time.Time
	var listing error
	err := r.await(ctx, r.timeout, func() error {
		if newest, listing = r.cluster.newestBackup(ctx); errors.Is(listing, errBackupInProgress) {
			return listing
		}
		return nil
	})
	if err = cmp.Or(err, listing); err == nil && time.Since(newest) > recentBackup {
		err = r.cluster.backUp(ctx)
	}
	if err != nil {
		return fmt.Errorf("%s; --accept %s goes on without one", reason(err), riskNoBackup)
	}
	return nil
}

func (r *rolling) restart(ctx context.Context, id int32) error {
	if err := r.hosts.prepare(ctx, id); err != nil {
		return fmt.Errorf("node %d was not stopped: %w", id, err)
	}
	if err := r.awaitOthers(ctx, id); err != nil {
		return err
	}
	before := r.cluster.state(ctx, id)
	if err := r.hosts.control(ctx, verbRestart, id); err != nil {
		return err
	}
	return r.awaitRestart(ctx, id, before)
}

// awaitOthers waits until the cluster can do without a node.
func (r *rolling) awaitOthers(ctx context.Context, id int32) error {
	if r.accepts(riskDowntime) && r.cluster.state(ctx, id).problem != nil {
		return nil // The others may lack a quorum until it is back.
	}
	return r.await(ctx, r.timeout, func() error {
		switch t, err := r.cluster.topology(ctx); {
		case err != nil:
			return err
		case t.PendingChange != nil:
			return fmt.Errorf("change %d of the cluster is in progress", t.PendingChange.ID)
		case !slices.Equal(memberIDs(t), r.members):
			return fmt.Errorf("the members are now %v, and the plan is for %v", memberIDs(t), r.members)
		}
		for _, other := range r.members {
			if other == id {
				continue
			}
			if problem := r.cluster.state(ctx, other).problem; problem != nil {
				return fmt.Errorf("node %d: %s", other, reason(problem))
			}
		}
		return nil
	})
}

func (r *rolling) awaitRestart(ctx context.Context, id int32, before nodeState) error {
	var now nodeState
	isBack := func() error {
		if now = r.cluster.state(ctx, id); now.problem != nil {
			return fmt.Errorf("node %d: %s", id, reason(now.problem))
		}
		if now.started == before.started {
			return fmt.Errorf("node %d still runs its old process", id)
		}
		return nil
	}
	if err := r.await(ctx, r.timeout, isBack); err != nil {
		return err
	}
	if r.isUpgrade() && now.program != r.target {
		return fmt.Errorf("node %d has started with payhub %s for data format %d, and this is %s for format %d: install it there",
			id, now.version, now.format, r.target.version, r.target.format)
	}
	if len(now.warnings) == 0 || r.accepts(riskWarnings) {
		return nil
	}
	// A node is ready even if it rejects the payments of a tenant. Only a warning shows that.
	return r.await(ctx, settleTime, func() error {
		if err := isBack(); err != nil || len(now.warnings) == 0 {
			return err
		}
		return fmt.Errorf("node %d warns: %s; --accept %s goes on regardless", id, strings.Join(now.warnings, "; "), riskWarnings)
	})
}
