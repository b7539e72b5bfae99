//go:build integration || slow

package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// isMended waits until a node's damaged copy of a partition is set aside, and its new one has a vote.
func (w *world) isMended(id, partition int32) {
	w.t.Helper()
	w.waitFor("the new copy has a vote", w.settled)
	for _, name := range []string{damageNote, fmt.Sprintf("partition-%d/state", partition)} {
		if _, err := os.Stat(filepath.Join(w.data(id), "damaged-1", name)); err != nil {
			w.t.Error(err)
		}
	}
	if _, err := os.Stat(stateNote(w.data(id), partition)); !absent(err) {
		w.t.Errorf("node %d still takes partition %d for damaged: %v", id, partition, err)
	}
}

// A power failure has damaged every node, each in another partition.
func TestNodesThatAreDamagedInDifferentPartitionsMendEachOther(t *testing.T) {
	w := newWorld(t, shape{nodes: 3, partitions: 3, factor: 3})
	w.deploy(w.node(0))
	l := w.load()
	for id := range int32(3) {
		w.waitFor("there is something to lose", func() error { _, err := create(t.Context(), w.node(0), id+1); return err })
	}
	w.stop(0, 1, 2)
	for id := range int32(3) {
		w.damage(id, id+1)
	}
	w.start(0, 1, 2)
	for id := range int32(3) {
		w.isMended(id, id+1)
	}
	l.end(w)
}

// Empty copies in place of two damaged ones would be a majority that knows nothing.
func TestDamagedCopiesStayWhileTheWholeOnesAreNoMajority(t *testing.T) {
	w := newWorld(t, shape{nodes: 3, partitions: 2, factor: 3})
	w.deploy(w.node(0))
	w.stop(0, 1, 2)
	for _, id := range []int32{1, 2} {
		if err := noteDamage(stateNote(w.data(id), 2), "a row was wrong"); err != nil {
			t.Fatal(err)
		}
	}
	w.start(0, 1, 2)
	w.waitFor("the other partition goes on", func() error { _, err := create(t.Context(), w.node(1), 1); return err })
	for _, id := range []int32{1, 2} {
		if err := w.node(id).reconcile(); err == nil || !strings.Contains(err.Error(), "a row was wrong") || !strings.Contains(err.Error(), repairPage) {
			t.Errorf("node %d says %v", id, err)
		}
		if _, err := os.Stat(filepath.Join(w.data(id), "damaged-1")); !absent(err) || w.node(id).partition(2) != nil {
			t.Errorf("node %d has not left its copy alone", id)
		}
	}
	if err := os.Remove(stateNote(w.data(1), 2)); err != nil { // its disk was only read wrongly
		t.Fatal(err)
	}
	w.isMended(2, 2)
}

func TestTheOnlyCopyOfAPartitionIsNotReplaced(t *testing.T) {
	w := newWorld(t, shape{nodes: 2, partitions: 2, factor: 1})
	w.stop(1)
	w.damage(1, 2)
	if err := <-w.begin(1)[0]; err == nil || !strings.Contains(err.Error(), "damaged") || !strings.Contains(err.Error(), repairPage) {
		t.Errorf("the node starts with %v", err)
	}
}
