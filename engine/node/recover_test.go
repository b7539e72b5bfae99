//go:build integration || slow

package node

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
)

// inTwoZones puts nodes 0 and 1 into zone a, the others into zone b.
func inTwoZones(c *Config) {
	c.Zone = "a"
	if c.ID >= 2 {
		c.Zone = "b"
	}
}

// The rehearsal of docs/guides/operate/backup.md.
func TestARegionIsLostAndTheOtherGoesOn(t *testing.T) {
	w := newWorld(t, shape{nodes: 4, partitions: 2, factor: 4, change: inTwoZones})
	w.deploy(w.node(0))
	l := w.load()
	recoverZone := func(through int32, zone string) (Recovery, error) {
		return decided(w, func() (Recovery, error) { return w.node(through).Recover(t.Context(), Loss{Zone: zone}, false) })
	}
	if _, err := recoverZone(0, "b"); !refusedAs(err, FaultConflict) || !strings.Contains(err.Error(), "still reaches") {
		t.Fatalf("a region that is up was given up: %v", err)
	}
	if _, err := w.node(0).Recover(t.Context(), Loss{Zone: "nowhere"}, false); !refusedAs(err, FaultInvalid) {
		t.Errorf("an unknown zone: %v", err)
	}
	old := map[int32]string{2: w.node(2).generation(), 3: w.node(3).generation()}
	var ends sync.WaitGroup
	for _, id := range []int32{2, 3} {
		ends.Go(func() { w.stop(id) })
	}
	ends.Wait()
	w.waitFor("the loss shows", func() error {
		if err := w.node(0).Ready(); err == nil {
			return errors.New("node 0 is ready")
		}
		return nil
	})
	w.waitFor("the plan can be made", func() error { _, err := w.node(1).Recover(t.Context(), Loss{Zone: "b"}, true); return err })
	if c := w.node(1).Configuration(); c.Version != 1 {
		t.Fatalf("a dry run made version %d", c.Version)
	}
	r, err := recoverZone(1, "b")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("partitions go on with the copies of %v", r.Alone)
	w.waitFor("zone a goes on with two replicas each", w.settled)
	if _, err := recoverZone(0, "b"); err != nil {
		t.Errorf("asked for once more: %v", err)
	}
	l.end(w) // everything acknowledged, before, meanwhile and after, is there
	for id, generation := range old {
		w.comesBackAnew(id, generation)
	}
	c := w.changed(0, Wish{Scale: &Scale{Add: []int32{2, 3}, ReplicationFactor: 4}})
	if got := fmt.Sprint(placed(c)); got != "[0123 0123]" {
		t.Errorf("after the fail-back the partitions are on %s", got)
	}
	w.create(w.node(3), 2)
}

// comesBackAnew starts a node that was abandoned: it ends when it learns so, and starts anew.
func (w *world) comesBackAnew(id int32, generation string) {
	w.t.Helper()
	first := w.begin(id)[0]
	w.waitFor("the node finds that it was abandoned", func() error {
		w.mu.Lock()
		defer w.mu.Unlock()
		var abandoned *AbandonedError
		if !errors.As(w.fatal[id], &abandoned) {
			return fmt.Errorf("%v", w.fatal[id])
		}
		return nil
	})
	w.endOpening(id, first)
	w.begin(id)
	w.waitFor("it waits as a new generation", func() error {
		for _, m := range w.node(0).nodes() {
			if m.Node == id && m.Generation != generation {
				return nil
			}
		}
		return errors.New("it is not seen")
	})
}

// endOpening ends a node that may or may not have opened.
func (w *world) endOpening(id int32, result chan error) {
	w.t.Helper()
	w.mu.Lock()
	cancel := w.cancels[id]
	w.mu.Unlock()
	cancel()
	if testkit.Receive(w.t, "the node ends", result) == nil {
		w.stop(id)
	}
}

// A majority that is left needs no recovery, and gets none.
func TestWhatHasAMajorityIsNotRecovered(t *testing.T) {
	w := newWorld(t, shape{nodes: 3, partitions: 1, factor: 3})
	w.stop(2)
	w.waitFor("it is refused for the right reason", func() error {
		_, err := w.node(0).Recover(t.Context(), Loss{Nodes: []int32{2}}, false)
		if refusedAs(err, FaultInvalid) && strings.Contains(err.Error(), "every partition has a quorum") {
			return nil
		}
		return fmt.Errorf("got %v", err)
	})
	w.stop(1)

	w.waitFor("a survivor that is named lost by nobody must answer", func() error {
		_, err := w.node(0).Recover(t.Context(), Loss{Nodes: []int32{2}}, false)
		if refusedAs(err, FaultUnavailable) {
			return nil
		}
		return fmt.Errorf("got %v", err)
	})
}

func TestASurvivorThatMissedElectionsTakesNewNodesIn(t *testing.T) {
	w := newWorld(t, shape{nodes: 3, partitions: 1, factor: 3})
	lost, survivor := string(w.node(1).log.ServerID()), w.node(0)
	w.stop(1, 2)
	w.loseDisk(1)
	w.loseDisk(2)
	survivor.router.Announced(1, survivor.partition(1).Replica.Term()+50, lost) // gossip outlives the disks
	w.waitFor("the recovery", func() error {
		_, err := survivor.Recover(t.Context(), Loss{Nodes: []int32{1, 2}}, false)
		return err
	})
	w.begin(1, 2)
	w.waitFor("the new nodes are seen", func() error {
		if len(survivor.nodes()) < 3 {
			return errors.New("one is missing")
		}
		return nil
	})
	c := w.changed(0, Wish{Scale: &Scale{Add: []int32{1, 2}, ReplicationFactor: 3}})
	if got := fmt.Sprint(placed(c)); got != "[012]" {
		t.Errorf("the partition is on %s", got)
	}
}
