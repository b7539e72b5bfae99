package raftlog

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/internal/storage"
)

// largeState is a state whose rows take some time to read.
type largeState struct {
	State
	rows slowRows
}

func (s largeState) Freeze() (storage.Frozen, error) { return s.rows, nil }

type slowRows time.Duration

func (slowRows) Close() {}

func (d slowRows) Visit(func(key, value []byte) bool) error {
	time.Sleep(time.Duration(d))
	return nil
}

func TestTheReplicasOfANodeShareOneBudgetForScans(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := OpenNode(t.TempDir(), NodeOptions{Files: newFaultDisk(), SegmentBytes: testSegment})
		must(t, err)
		defer n.Close()
		expect := func(when string, want bool) {
			for _, r := range n.open() {
				if got := r.ScanAffordable(); got != want {
					t.Errorf("%s, a scan of partition %d is affordable: %v", when, r.Partition(), got)
				}
			}
		}
		for i, cost := range []time.Duration{time.Second, 2 * time.Second} {
			config := quiet()
			config.Partition, config.Heartbeat = uint16(i+1), time.Second
			config.OpenState = func(dir string) (State, error) {
				s, err := storage.NewMemoryDisk().Open(dir)
				return largeState{s, slowRows(cost)}, err
			}
			r, err := n.OpenReplica(config)
			must(t, err)
			defer r.Close()
			(&running{Replica: r}).lead(t)
		}
		expect("at first", true)
		for _, r := range n.open() {
			_, err := r.Scan()
			must(t, err)
		}
		expect("during the scans", false)
		time.Sleep(299 * time.Second)
		expect("299 s after scans of 3 s", false)
		time.Sleep(2 * time.Second)
		expect("301 s after scans of 3 s", true)
	})
}
