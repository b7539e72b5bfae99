//go:build slow

package sim

import (
	"runtime/debug"
	"testing"
)

// runsToShrink is how often the first broken world of TestVolume is run again to see what it takes: some minutes at most.
const runsToShrink = 100

// TestVolume runs many worlds and prints what went wrong in them, what it takes for the first of them to break, and how much they did.
func TestVolume(t *testing.T) {
	seeds := *seedsFlag
	if seeds == 0 {
		seeds = 8 // make torture draws more
	}
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	v := RunMany(*fromFlag, seeds, func(seed uint64) Options { return Options{Seed: seed, Hasty: *hastyFlag} }, func(r *Report) {
		if len(r.Violations) > 0 {
			t.Error(r.String())
		}
	})
	if len(v.Broken) > 0 && !*hastyFlag {
		o := Options{Seed: v.Broken[0].Seed}
		left, report := shrink(o, plan{}, runsToShrink)
		t.Log(describe(o, left, &report))
	}
	t.Log("\n" + v.String())
	if missing := v.Missing(); seeds >= 200 && (len(missing) > 0 || v.Commands < 1_000_000 || v.FaultCount() < 10_000) {
		t.Errorf("too little happened; faults that never did: %q", missing)
	}
}
