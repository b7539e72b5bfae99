//go:build integration || slow

package node

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// damage writes over the state of a partition on a node that does not run.
func (w *world) damage(id, partition int32) {
	w.t.Helper()
	files, err := filepath.Glob(filepath.Join(w.data(id), "partitions", fmt.Sprint(partition), "state", "*"))
	if err != nil || len(files) == 0 {
		w.t.Fatalf("there is no state to damage: %v", err)
	}
	for _, file := range files {
		if filepath.Base(file) == "LOCK" {
			continue
		}
		if err := os.WriteFile(file, []byte("this is not what was written here"), 0o600); err != nil {
			w.t.Fatal(err)
		}
	}
}

// TestOneDamagedPartitionIsRepairedWhileTheOthersGoOn: an operator takes a node out of one partition, and it serves the other;
// taken in again, it has a new copy from the others.
func TestOneDamagedPartitionIsRepairedWhileTheOthersGoOn(t *testing.T) {
	w := newWorld(t, shape{nodes: 3, partitions: 2, factor: 3})
	w.deploy(w.node(0))
	l := w.load()
	w.waitFor("there is something to lose", func() error { return w.settled() })
	w.stop(2)
	w.damage(2, 2)
	w.changed(0, Wish{Leave: &Replica{Partition: 2, Node: 2}})
	w.start(2)
	w.waitFor("the node serves what is not damaged", func() error { return w.settled() })
	if w.node(2).partition(1) == nil || w.node(2).partition(2) != nil {
		t.Errorf("it has the partitions %v", w.node(2).Hosted())
	}
	w.changed(0, Wish{Join: &Replica{Partition: 2, Node: 2}})
	l.end(w)
	w.stop(0)
	w.waitFor("the new copy is one of two that go on", w.ready)
	w.stop(1)
	w.waitFor("without a majority the others cannot mend anything, and that is said", func() error {
		_, err := w.node(2).wish(w.node(2).configuration(), Wish{Leave: &Replica{Partition: 2, Node: 0}})
		if !refusedAs(err, FaultConflict) {
			return fs.ErrInvalid
		}
		return nil
	})
}
