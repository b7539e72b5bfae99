//go:build integration || slow

package sim

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/internal/sim/workload"
	"github.com/payhub/payhub/engine/record"
)

// TestPaymentsSpreadOverAddedPartitions adds partitions under faults, while gateways disagree on their number, and then restores the
// cluster to earlier cuts. Every third world of TestVolume is enlarged too, but not restored.
func TestPaymentsSpreadOverAddedPartitions(t *testing.T) {
	var created, moved, backups, duplicates int
	for seed := range uint64(cmp.Or(*seedsFlag, 3)) {
		o := Options{Seed: seed + 1, Partitions: 4, Homes: 2 - int(seed%2), Gateways: 3, Duration: 5_000, Tasks: 100}
		payments := o.Plan()
		for i := range payments.Tasks {
			payments.Tasks[i].Kind = workload.Payment
		}
		o.Workload = &payments
		w := newWorld(&o)
		for second := range int64(4) {
			w.at((second+1)*1_000_000, func() { takeCheckpoint(w) })
		}
		if r := w.live(plan{}); len(r.Violations) > 0 {
			t.Fatal(r.String())
		}
		run := readRun(t, w)
		created, moved = created+len(run.eventTimes[record.CreatedOnceCreated]), moved+len(run.eventTimes[record.CreatedOnceMoved])
		restored, twice := run.checkRestores(t, w)
		backups, duplicates = backups+restored, duplicates+twice
	}
	if moved < created/10 || moved == 0 {
		t.Errorf("%d of %d payments moved", moved, created)
	}
	t.Logf("%d backups were restored, and inconsistent cuts gave %d keys a second instance", backups, duplicates)
	if backups == 0 || duplicates == 0 {
		t.Error("the check of restores needs both")
	}
}

// finishedRun is what the committed logs of a world contain.
type finishedRun struct {
	logs       logCut
	deployment record.Record
	creations  []record.CreatedOnce      // the first request of each idempotency key
	eventTimes map[record.Intent][]int64 // of idempotency keys, in true time
}

func readRun(t *testing.T, w *world) *finishedRun {
	run := &finishedRun{logs: make(logCut, w.setup.partitions), eventTimes: map[record.Intent][]int64{}}
	known := map[string]bool{}
	for p, log := range w.checks.logs {
		for _, e := range log.entries {
			if e.bytes == nil || e.term != e.decided {
				continue
			}
			batch, err := e.decodedBatch()
			if err != nil {
				t.Fatal(err)
			}
			run.logs[p] = append(run.logs[p], e)
			for _, r := range batch.Records {
				v, isKey := r.Value.(*record.CreatedOnce)
				switch {
				case r.ValueType == record.DeploymentValue && run.deployment.Value == nil:
					run.deployment = record.NewCommand(-1, record.DeploymentCreate, r.Value)
				case isKey && r.Type == record.Event:
					run.eventTimes[r.Intent] = append(run.eventTimes[r.Intent], e.real)
				case isKey && r.Intent == record.CreatedOnceCreate && !known[onceName(v)]:
					known[onceName(v)] = true
					run.creations = append(run.creations, *v)
				}
			}
		}
	}
	return run
}

// checkRestores restores each complete backup, and times at which a move was under way. It then restores the homes alone to an earlier
// time. It returns the number of backups, and of the keys that get a second instance from that inconsistent cut.
func (run *finishedRun) checkRestores(t *testing.T, w *world) (backups, duplicates int) {
	expectOneInstance := func(kind string, at int64, cut logCut) {
		if problems := restore(t, w, cut).repeatAll(run.deployment, run.creations); len(problems) > 0 {
			t.Errorf("seed %d, restored to %s %d:\n%s", w.options.Seed, kind, at, strings.Join(problems, "\n"))
		}
	}
	for number := range w.faults.checkpoints {
		if cut := run.logs.atCheckpoint(number + 1); cut != nil {
			expectOneInstance("checkpoint", number+1, cut)
			backups++
		} else {
			t.Logf("seed %d: a partition skipped checkpoint %d", w.options.Seed, number+1)
		}
	}
	moving, moved := run.eventTimes[record.CreatedOnceMoving], run.eventTimes[record.CreatedOnceMoved]
	if len(moved) == 0 {
		return backups, 0
	}
	sent, started := moving[w.pick(len(moving))], moved[w.pick(len(moved))]-1
	expectOneInstance("time", sent, run.logs.atTime(sent))
	expectOneInstance("time", started, run.logs.atTime(started))

	inconsistent := slices.Concat(run.logs.atTime(slices.Min(moving) - 1)[:w.setup.homes], run.logs[w.setup.homes:])
	for _, problem := range restore(t, w, inconsistent).repeatAll(run.deployment, run.creations) {
		if strings.Contains(problem, "has 2 instances") {
			duplicates++
		}
	}
	return backups, duplicates
}
