package gateway

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A payment takes one slice of the model's capacity, after a commit that takes none.
const (
	modelSlice  = 2 * time.Millisecond
	modelCommit = 5 * time.Millisecond
	modelWarmUp = 10 * time.Second
	modelWindow = 20 * time.Second
)

// modelHub works its payments off in their order.
type modelHub struct {
	Router
	admission *Admission
	began     time.Time
	callers   sync.WaitGroup

	mu        sync.Mutex
	busyUntil time.Time
}

func (h *modelHub) JobWait(int32) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	return max(0, time.Until(h.busyUntil))
}

func (h *modelHub) pay(tenant string) bool {
	c := Creation{Tenant: tenant, Partition: 1, MaxJobWait: time.Second}
	if h.admission.Check(c) != nil {
		return false
	}
	done, err := h.admission.Enter(c)
	if err != nil {
		return false
	}
	time.Sleep(modelCommit)
	done()
	h.mu.Lock()
	wait := max(0, time.Until(h.busyUntil)) + modelSlice
	h.busyUntil = time.Now().Add(wait)
	h.mu.Unlock()
	time.Sleep(wait)
	return true
}

type tally struct{ paid, rejected atomic.Int64 }

// percent is the part of the capacity that was paid.
func (t *tally) percent() int64 { return 100 * t.paid.Load() / int64(modelWindow/modelSlice) }

// call starts callers that obey a Retry-After of one second.
func (h *modelHub) call(tenant string, callers int) *tally {
	t := new(tally)
	for range callers {
		h.callers.Go(func() {
			for elapsed := time.Duration(0); elapsed < modelWarmUp+modelWindow; {
				counter := &t.paid
				if !h.pay(tenant) {
					counter = &t.rejected
					time.Sleep(time.Second)
				}
				if elapsed = time.Since(h.began); elapsed > modelWarmUp && elapsed < modelWarmUp+modelWindow {
					counter.Add(1)
				}
			}
		})
	}
	return t
}

func TestLoadSheddingIsFairAndKeepsTheCapacity(t *testing.T) {
	cases := []struct {
		name         string
		shortOfCPU   bool
		busy, others int // callers
		othersShed   bool
		othersGet    int64 // percent of the capacity, at least
	}{
		{"workers are short", false, 1500, 20, false, 2},
		{"CPU is short", true, 1500, 20, false, 2},
		{"both overload the workers", false, 3000, 600, true, 35},
		{"both overload the CPU", true, 3000, 600, true, 35},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := &modelHub{began: time.Now()}
				h.admission = &Admission{router: h, behind: new(behind), windows: newWindows(func() bool { return c.shortOfCPU }, oneNode)}
				busy, others := h.call("greenbank", c.busy), h.call("bluebank", c.others)
				h.callers.Wait()
				if busy.rejected.Load() == 0 || (others.rejected.Load() > 0) != c.othersShed {
					t.Errorf("%d requests of the busy tenant and %d of the other were rejected", busy.rejected.Load(), others.rejected.Load())
				}
				if busy.percent()+others.percent() < 85 || others.percent() < c.othersGet {
					t.Errorf("the busy tenant got %d %% of the capacity, and the other %d %%", busy.percent(), others.percent())
				}
			})
		})
	}
}
