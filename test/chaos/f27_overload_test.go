//go:build slow

package chaos

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/chaos/history"
	"github.com/payhub/payhub/internal/sim/chaos/work"
)

// TestF27Overload measures how many payments the cluster makes in a second, and then sends five times as many. What is taken is
// acknowledged in time and ends soon, the rest is refused fast, and afterwards everything is as before.
func TestF27Overload(t *testing.T) {
	onlyLong(t)
	// The clients of a hub have machines of their own: here they come before the nodes, and do not wait for a thread behind the ledgers.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4 * runtime.NumCPU()))
	a := enter(t, form{rates: &work.Rates{Payments: 5, Timers: 2, Messages: 2}, wrap: []string{"nice", "-n", "4"}})
	a.calm(2 * time.Second)
	capacity := a.capacity(64, 10*time.Second)
	var flood flood
	during := time.Duration(setting(t, "CHAOS_FLOOD", 300)) * time.Second
	a.harm("many more payments than can be made", func() error {
		flood.run(a, 5*capacity, during)
		return nil
	})
	ended := time.Now()
	eventually(t, 20*time.Second, "a payment is acknowledged within 1 s again", func() bool {
		began := time.Now()
		a.load.PayAlso(a.dice, fmt.Sprintf("after-%d", began.UnixNano()), history.Order{Cents: 1})
		return time.Since(began) < time.Second
	})
	back := time.Since(ended)
	flood.payOwed(a)
	a.note = fmt.Sprintf("%.0f payments/s can be made, five times as many came: %s; as before after %s", capacity, flood.String(), back.Round(10*time.Millisecond))
	if v := a.settle("F27 overload"); v.TimedOut > 0 {
		t.Errorf("%d payments were taken and not made in time", v.TimedOut)
	}
	if p99 := quantile(flood.taken, 0.99); p99 > time.Second {
		t.Errorf("what was taken was acknowledged after %s (p99)", p99)
	}
	if p99 := quantile(flood.refused, 0.99); p99 > 50*time.Millisecond {
		t.Errorf("what was refused was refused after %s (p99)", p99)
	}
	if taken := float64(len(flood.taken)) / during.Seconds(); taken < capacity/2 { // refusing everything is fast, too
		t.Errorf("%.0f payments/s were taken, and %.0f can be made", taken, capacity)
	}
	if back > 10*time.Second {
		t.Errorf("as before only after %s", back)
	}
}

// capacity is how many payments a second clients have made who wait for the end of each.
func (a *arena) capacity(clients int, during time.Duration) float64 {
	began, made := time.Now(), atomic.Int64{}
	var all sync.WaitGroup
	for c := range clients {
		dice := rand.New(rand.NewPCG(uint64(c), 26))
		all.Go(func() {
			for n := 0; time.Since(began) < during && a.ctx.Err() == nil; n++ {
				a.load.PayWhole(dice, fmt.Sprintf("whole-%d-%d", c, n), history.Order{Cents: 1})
				made.Add(1)
			}
		})
	}
	all.Wait()
	return float64(made.Load()) / time.Since(began).Seconds()
}

// flood is payments that come at their time, however long others take.
type flood struct {
	mu             sync.Mutex
	taken, refused []time.Duration
	owed           []string // keys that may have been taken
}

func (f *flood) run(a *arena, rate float64, during time.Duration) {
	dice := rand.New(rand.NewPCG(0, 27))
	var all sync.WaitGroup
	sent := 0
	for began := time.Now(); time.Since(began) < during && a.ctx.Err() == nil; time.Sleep(time.Millisecond) {
		for ; float64(sent) < rate*time.Since(began).Seconds(); sent++ {
			door, key := a.doors.All[dice.IntN(len(a.doors.All))], fmt.Sprint("flood-", sent)
			all.Go(func() { f.once(a, door, key) })
		}
	}
	all.Wait()
}

// once sends one payment once. It is followed to its end if it was taken, given up if it was refused, and else owed.
func (f *flood) once(a *arena, door *work.Door, key string) {
	status, took := a.load.PayOnce(door, key, history.Order{Cents: 1})
	f.mu.Lock()
	defer f.mu.Unlock()
	if status == http.StatusOK {
		f.taken = append(f.taken, took)
		return
	}
	if status == http.StatusTooManyRequests {
		f.refused = append(f.refused, took)
		return
	}
	f.owed = append(f.owed, key)
}

// payOwed sends what may have been taken again, as its callers would, until it is acknowledged.
func (f *flood) payOwed(a *arena) {
	var all sync.WaitGroup
	for share := range slices.Chunk(f.owed, len(f.owed)/16+1) {
		dice := rand.New(rand.NewPCG(uint64(len(share)), 28))
		all.Go(func() {
			for _, key := range share {
				a.load.PayAlso(dice, key, history.Order{Cents: 1})
			}
		})
	}
	all.Wait()
}

// String says what became of the requests.
func (f *flood) String() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return fmt.Sprintf("taken %d (p99 %s), refused %d (p50 %s, p90 %s, p99 %s), no answer or another %d", len(f.taken), quantile(f.taken, 0.99),
		len(f.refused), quantile(f.refused, 0.5), quantile(f.refused, 0.9), quantile(f.refused, 0.99), len(f.owed))
}
