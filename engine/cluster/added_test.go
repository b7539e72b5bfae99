package cluster

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/payhub/payhub/engine/record"
)

func TestAnOldViewDoesNotDenyAnAddedPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEngines(t, 2, 1)
		old := e.nodes[1]
		if _, err := old.PartitionForKey(record.Key(2, 1)); !errors.Is(err, ErrUnknownPartition) {
			t.Errorf("before the change: %v", err)
		}
		if _, err := old.Submit(t.Context(), 1, record.NewCommand(-1, record.RoutingUpdate, &record.Routing{Partitions: 2})); err != nil {
			t.Fatal(err)
		}
		if id, err := old.PartitionForKey(record.Key(2, 1)); id != 2 || err != nil {
			t.Errorf("an added partition: %d, %v", id, err)
		}
		if _, err := old.PartitionForKey(record.Key(3, 1)); !errors.Is(err, ErrUnknownPartition) {
			t.Errorf("a partition that was never added: %v", err)
		}
	})
}

func TestANodeThatIsCutOffDeniesNoPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := NewRouter(Config{Partitions: 1})
		defer r.Close()
		if _, err := r.PartitionForKey(record.Key(2, 1)); err != nil {
			t.Error(err)
		}
	})
}

func TestATargetIsProposedOnlyWithALeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEngines(t, 1, 2)
		synctest.Wait()
		e.nodes[0].SetShape(Shape{Partitions: 3, MessagePartitions: 1}) // partition 3 has no leader
		proposed := map[int32]bool{}
		for n := range 50 {
			proposed[MoveTarget(e.nodes[0].Router, fmt.Sprint(n))] = true
		}
		if want := "map[0:true 2:true]"; fmt.Sprint(proposed) != want {
			t.Errorf("%v, want %s", proposed, want)
		}
	})
}
