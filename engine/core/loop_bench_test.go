package core_test

import (
	"syscall"
	"testing"
	"time"
)

// cpuTime is the CPU time of this process so far. Unlike wall time, it does not depend on what else the machine does.
func cpuTime(t testing.TB) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkLoopScaling reports how many times the CPU of 1,000 iterations 10,000 take. The target is at most 12.
func BenchmarkLoopScaling(b *testing.B) {
	for _, kind := range loopKinds {
		b.Run(kind.name, func(b *testing.B) {
			measure := func(n int) time.Duration {
				e := newLoopEngine(b, kind.model.String())
				before := cpuTime(b)
				e.start(n)
				e.pay(n)
				used := cpuTime(b) - before
				e.wantItems(n, kind.item)
				return used
			}
			var small, large time.Duration
			for b.Loop() {
				small += measure(1_000)
				large += measure(10_000)
			}
			b.ReportMetric(float64(large)/float64(small), "times")
			b.ReportMetric(float64(large.Microseconds())/float64(b.N)/10_000, "cpu-µs/item")
		})
	}
}
