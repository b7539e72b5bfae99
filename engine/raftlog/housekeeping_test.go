package raftlog

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/internal/storage"
)

// flushCounter counts snapshots, each of which flushes the state once.
type flushCounter struct {
	State
	flushes *atomic.Int64
}

func (s flushCounter) Flush() error {
	s.flushes.Add(1)
	return s.State.Flush()
}

func TestASnapshotIsTakenOnlyIfItFreesASegment(t *testing.T) {
	const entries, perSegment = 300, 15
	for _, c := range []struct {
		name                        string
		trailing                    uint64
		stalledNeighbour            bool
		mostSnapshots, mostSegments int
	}{
		{"no trailing entries", 0, false, entries / perSegment, carryFrom + 1},
		{"trailing entries in six segments", 6 * perSegment, false, entries / perSegment, 8},
		{"another partition's exporter keeps every segment", 0, true, 0, entries},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n, err := OpenNode(t.TempDir(), NodeOptions{Files: newFaultDisk(), SegmentBytes: 128 << 10})
				must(t, err)
				if c.stalledNeighbour {
					fillLog(t, n.log.Partition(2), 1, 1, 64<<10)
				}
				var snapshots atomic.Int64
				config := quiet()
				config.Trailing, config.Exporters, config.Heartbeat = c.trailing, []string{}, time.Second
				config.OpenState = func(dir string) (State, error) {
					s, err := storage.NewMemoryDisk().Open(dir)
					return flushCounter{s, &snapshots}, err
				}
				r := &running{node: n}
				r.Replica, err = n.OpenReplica(config)
				must(t, err)
				defer r.stop(t)
				r.lead(t)
				snapshots.Store(0)
				for range entries {
					r.put(t, "key", strings.Repeat("x", 7500))
					time.Sleep(houseInterval)
				}
				if got := int(snapshots.Load()); got > c.mostSnapshots {
					t.Errorf("%d snapshots, want at most %d", got, c.mostSnapshots)
				}
				if got := n.log.Stats().Segments; got > c.mostSegments {
					t.Errorf("%d segments are kept, want at most %d", got, c.mostSegments)
				}
			})
		})
	}
}
