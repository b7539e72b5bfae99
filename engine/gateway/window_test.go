package gateway

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// flooded are windows with processors of the test's own.
type flooded struct {
	*windows
	starved bool
}

func oneNode() int { return 1 }

func newFlooded(starved bool, partitions ...int32) *flooded {
	f := &flooded{starved: starved}
	f.windows = newWindows(func() bool { return f.starved }, oneNode)
	for _, partition := range partitions {
		f.overloaded(partition, time.Now())
	}
	return f
}

// crowd is more creations at once than these tests' windows take.
const crowd = 1000

// takes sends a crowd at each step of a time, and says how many of the last one were taken.
func (f *flooded) takes(partition int32, during time.Duration) (taken int) {
	for end := time.Now().Add(during); time.Now().Before(end); time.Sleep(windowStep) {
		var entered []func()
		for range crowd {
			leave := f.enter(Creation{Partition: partition, MaxJobWait: time.Microsecond})
			if leave == nil {
				break
			}
			entered = append(entered, leave)
		}
		for _, leave := range entered {
			leave()
		}
		taken = len(entered)
	}
	return taken
}

func TestAWindowTakesOverloadAndStarvationTogether(t *testing.T) {
	synctest.Test(t, testAWindowTakesOverloadAndStarvationTogether)
}

func testAWindowTakesOverloadAndStarvationTogether(t *testing.T) {
	for name, c := range map[string]struct {
		*flooded
		want int
	}{
		"busy processors that keep up":    {newFlooded(true), crowd},
		"workers that do not keep up":     {newFlooded(false, 1), crowd},
		"another partition is overloaded": {newFlooded(true, 2), crowd},
		"both":                            {newFlooded(true, 1), leastUnderWay},
		"both, at many partitions":        {newFlooded(true, 1, 2, 3, 4, 5), leastUnderWay / 5},
	} {
		if got := c.takes(1, 2*windowStep); got != c.want {
			t.Errorf("%s: %d are taken at once, not %d", name, got, c.want)
		}
	}
}

func TestAWindowFollowsTheProcessorsAndEndsWithTheFlood(t *testing.T) {
	synctest.Test(t, testAWindowFollowsTheProcessorsAndEndsWithTheFlood)
}

func testAWindowFollowsTheProcessorsAndEndsWithTheFlood(t *testing.T) {
	f := newFlooded(true, 1)
	f.starved = false
	if got := f.takes(1, 2*time.Second); got < 20 || got == crowd {
		t.Errorf("processors have had time for 2 s: %d are taken at once", got)
	}
	f.starved = true
	if got := f.takes(1, time.Minute); got != leastUnderWay {
		t.Errorf("processors are short again: %d are taken at once", got)
	}
	time.Sleep(windowCalm)
	if got := f.takes(1, windowStep); got != crowd {
		t.Errorf("after the flood %d are taken at once", got)
	}
}

func TestTheNodesShareTheSmallestWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFlooded(true)
		f.nodes = func() int { return 4 }
		f.overloaded(1, time.Now())
		if got := f.takes(1, 2*windowStep); got != leastUnderWay/4 {
			t.Errorf("one of four nodes takes %d at once", got)
		}
	})
}

func TestABurstClosesTheWindowBeforeThePartitionReportsItsWait(t *testing.T) {
	for name, c := range map[string]struct {
		starved  bool
		underWay int
		took     time.Duration
		want     int
	}{
		"many late responses":       {true, minBurst, time.Second, leastUnderWay},
		"many prompt responses":     {true, minBurst, 400 * time.Millisecond, crowd},
		"a few late responses":      {true, minBurst - 1, time.Second, crowd},
		"processors that have time": {false, minBurst, time.Second, crowd},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := newFlooded(c.starved)
			var entered []func()
			for range c.underWay {
				entered = append(entered, f.enter(Creation{Partition: 1, MaxJobWait: time.Second}))
			}
			time.Sleep(c.took)
			for _, leave := range entered {
				leave()
			}
			time.Sleep(time.Second)
			if got := f.takes(1, windowStep); got != c.want {
				t.Errorf("%s: %d are taken at once, not %d", name, got, c.want)
			}
		})
	}
}

func TestASlowWindowRejectsAtOnceAndStaysFull(t *testing.T) {
	const (
		commit = 200 * time.Millisecond
		rounds = 50
	)
	synctest.Test(t, func(t *testing.T) {
		f := newFlooded(true, 1)
		var (
			callers     sync.WaitGroup
			taken, late atomic.Int64
		)
		for range rounds * commit / time.Millisecond {
			callers.Go(func() {
				began := time.Now()
				leave := f.enter(Creation{Partition: 1, MaxJobWait: time.Second})
				var tolerated time.Duration
				if leave != nil {
					tolerated = 3 * commit
					taken.Add(1)
					time.Sleep(commit)
					leave()
				}
				if time.Since(began) > tolerated {
					late.Add(1)
				}
			})
			time.Sleep(time.Millisecond)
		}
		callers.Wait()
		if late.Load() > 0 || taken.Load() < rounds*leastUnderWay {
			t.Errorf("%d creations were admitted, and %d responses were late", taken.Load(), late.Load())
		}
	})
}

func TestGoroutinesThatQueueForProcessorsAreStarvation(t *testing.T) {
	var s starvation
	s.since()
	var all sync.WaitGroup
	for range 8 * runtime.GOMAXPROCS(0) {
		all.Go(func() {
			for range 16 { // the runtime times every eighth turn
				for began := time.Now(); time.Since(began) < starvedWait; {
				}
				runtime.Gosched()
			}
		})
	}
	all.Wait()
	if !s.since() {
		t.Error("eight goroutines for each processor are no starvation")
	}
}
