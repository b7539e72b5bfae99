package raftlog

import (
	"math"
	"testing"

	"github.com/hashicorp/raft"
)

// Raft removes a conflicting suffix with DeleteRange, also when the suffix is all that it sees.
func TestConflictKeepsUnexportedEntries(t *testing.T) {
	disk := newFaultDisk()
	l := mustOpen(t, disk)
	v := l.Partition(1)
	fillLog(t, v, 1, 10, 10)
	must(t, v.DeleteRange(1, 10))
	must(t, v.StoreLog(entry(11, "old leader")))
	must(t, v.DeleteRange(11, 11))
	must(t, v.StoreLog(entry(11, "new leader")))
	check := func(v *PartitionLog) {
		t.Helper()
		if got := bounds(t, v); got != [3]uint64{11, 11, 1} {
			t.Errorf("first, last and oldest are %v, want [11 11 1]", got)
		}
		var e raft.Log
		if err := v.Read(5, &e); err != nil {
			t.Errorf("entry 5: %v", err)
		}
		if err := v.GetLog(11, &e); err != nil || string(e.Data) != "new leader" {
			t.Errorf("entry 11 is %q, %v", e.Data, err)
		}
	}
	check(v)
	must(t, l.close())
	l = mustOpen(t, disk)
	check(l.Partition(1))
	must(t, l.close())
}

// The node may stop, or receive a snapshot, between the removal and the next append. The removed entries must be
// gone at once, or they would later pass for committed ones.
func TestConflictAfterSnapshotVoidsEntriesAtOnce(t *testing.T) {
	for _, keep := range []uint64{0, math.MaxUint64} {
		r := start(t, t.TempDir(), quiet())
		r.put(t, "a", "1")
		must(t, r.Snapshot())
		must(t, r.current().Shutdown().Error())
		must(t, r.view.Keep(keep))
		committed := r.view.newest()
		must(t, r.view.StoreLog(entry(committed+1, "old leader")))
		must(t, r.view.DeleteRange(committed+1, committed+1))
		if got := r.view.newest(); got != committed {
			t.Errorf("the log ends at entry %d, want %d", got, committed)
		}
		r.stop(t)
	}
}
