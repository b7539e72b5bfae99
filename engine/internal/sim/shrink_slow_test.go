//go:build slow

package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/internal/sim/check"
)

// shrink looks for the smallest part of a broken world that still breaks the first of the promises, in so many runs.
func shrink(o Options, mistakes plan, runs int) (left remains, report Report) {
	o.Hasty = true
	run := func(p remains) Report {
		smaller := p.of(o)
		return newWorld(&smaller).live(mistakes)
	}
	report = run(left)
	if len(report.Violations) == 0 {
		return left, report
	}
	broken := report.Violations[0]
	left = remains{numbers{}, numbers{}}
	for _, f := range report.Faults {
		left.faults = append(left.faults, f.Number)
	}
	for number := range o.Plan().Tasks {
		left.tasks = append(left.tasks, number)
	}
	check.ShrinkBoth(left.tasks, left.faults, max(runs/4, 1), func(tasks, faults []int) bool {
		if runs--; runs < 0 {
			return false
		}
		p := remains{append(numbers{}, faults...), append(numbers{}, tasks...)}
		r := run(p)
		if !check.Same(broken, r.Violations) {
			return false
		}
		left, report = p, r
		return true
	})
	return left, report
}

// describe says what is left of a broken world and how to see it again.
func describe(o Options, left remains, report *Report) string {
	if len(report.Violations) == 0 {
		return fmt.Sprintf("seed %d broke a promise and does not when it is run again: something is not decided by the seed", o.Seed)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "a smaller world breaks it, too, with %d faults and %d tasks:", len(left.faults), len(left.tasks))
	for _, f := range report.Faults {
		fmt.Fprintf(&b, "\n  fault %d at %.3f s: %s (%d)", f.Number, float64(f.At)/1000, f.Kind, f.Node)
	}
	for _, t := range left.of(o).Workload.Tasks {
		fmt.Fprintf(&b, "\n  task %s", t)
	}
	fmt.Fprintf(&b, "\n  %s: %s\n  replay: %s -faults=%s -tasks=%s", report.Violations[0].Rule, report.Violations[0].What, Replay(o.Seed), &left.faults, &left.tasks)
	return b.String()
}

// TestABrokenWorldShrinks has nodes come back without their disks as who they were, until a committed entry is lost by that. Of all that
// went on less is needed for it, and what is left is replayed as it was.
func TestABrokenWorldShrinks(t *testing.T) {
	o := Options{
		Nodes: 3, Partitions: 1, Duration: 4_000, Settle: 1_000, Tasks: 20, Hasty: true,
		Faults: &Faults{Every: 200, Kinds: []string{"lost disk", "kill a leader", "kill a node", "slow disk"}},
	}
	mistakes := plan{naiveIdentity: true}
	for o.Seed = 1; o.Seed <= 50; o.Seed++ {
		whole := o
		before := newWorld(&whole).live(mistakes)
		if len(before.Violations) == 0 || !slices.Contains([]string{"log", check.RuleAcknowledge}, before.Violations[0].Rule) {
			continue
		}
		left, report := shrink(o, mistakes, 40)
		t.Log(describe(o, left, &report))
		if len(left.faults)+len(left.tasks) >= len(before.Faults)+o.Tasks {
			t.Errorf("%d of %d faults and %d of %d tasks are left", len(left.faults), len(before.Faults), len(left.tasks), o.Tasks)
		}
		smaller := left.of(o)
		if again := newWorld(&smaller).live(mistakes); again.Hash != report.Hash || len(again.Violations) == 0 {
			t.Errorf("what is left is replayed as %s", again.String())
		}
		return
	}
	t.Error("in 50 worlds the mistake lost nothing")
}
