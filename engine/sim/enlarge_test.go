package sim

import (
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/sim/workload"
)

// TestPaymentsSpreadOverAddedPartitions adds partitions under faults, while gateways disagree on their number. Every third
// world of TestVolume is enlarged too.
func TestPaymentsSpreadOverAddedPartitions(t *testing.T) {
	seen := map[record.Intent]int{}
	for seed := uint64(1); seed <= 3; seed++ {
		o := Options{Seed: seed, Partitions: 4, Homes: 1 + int(seed%2), Gateways: 3, Duration: 5_000, Tasks: 100}
		payments := o.Plan()
		for i := range payments.Tasks {
			payments.Tasks[i].Kind = workload.Payment
		}
		o.Workload = &payments
		w := newWorld(&o)
		if r := w.live(plan{}); len(r.Violations) > 0 {
			t.Error(r.String())
		}
		for p := range w.checks.logs {
			countKeyEvents(t, &w.checks.logs[p], seen)
		}
	}
	if all, moved := seen[record.CreatedOnceCreated], seen[record.CreatedOnceMoved]; moved < all/10 || moved == 0 {
		t.Errorf("%d of %d payments moved", moved, all)
	}
}

func countKeyEvents(t *testing.T, log *committedLog, seen map[record.Intent]int) {
	for _, e := range log.entries {
		if e.bytes == nil || e.term != e.decided {
			continue
		}
		batch, err := e.decodedBatch()
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range batch.Records {
			if r.ValueType == record.CreatedOnceValue && r.Type == record.Event {
				seen[r.Intent]++
			}
		}
	}
}
