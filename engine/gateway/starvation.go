package gateway

import (
	"runtime/metrics"
	"time"
)

// A process is starved when more than one in starvedShare of the goroutines that are ready to run waits starvedWait or longer for a
// processor. docs/adr/0034-admission-window.md has the measurements.
const (
	starvedWait  = time.Millisecond
	starvedShare = 20
)

// starvation reads from Go's scheduler whether this process is short of processors. It is not safe for concurrent use.
type starvation struct{ ran, late uint64 }

// since tells whether the process was starved since the last call.
func (s *starvation) since() bool {
	sample := []metrics.Sample{{Name: "/sched/latencies:seconds"}}
	metrics.Read(sample)
	waits, before := sample[0].Value.Float64Histogram(), *s
	*s = starvation{}
	for i, n := range waits.Counts {
		s.ran += n
		if waits.Buckets[i] >= starvedWait.Seconds() {
			s.late += n
		}
	}
	return (s.late-before.late)*starvedShare > s.ran-before.ran
}
