package gateway

import (
	"sync"
	"time"
)

// windows bound how many creations are under way to each partition while this process is flooded.
//
// How long work waits is known only when much of it does. Refusing by that alone takes everything and nothing in turns, and keeps so
// much work going that answers, refusals too, wait for a processor behind it. So when work waits too long and processors are short,
// the partition's window closes: the next creation is taken when the one before is answered. That paces them as acknowledgements
// pace TCP (Jacobson 1988). The window widens while processors have time, and is gone when nobody is refused any more. Where
// something else is short, workers for instance, there is none.
type windows struct {
	starved func() bool // whether goroutines have waited for processors since it was last called

	mu     sync.Mutex
	of     map[int32]*window
	looked time.Time // when starved was last called,
	easy   int       // and how often in a row it has said no
}

// window is that of one partition.
type window struct {
	underWay, limit int
	refused         time.Time // the last time
}

const (
	// windowStep is how often windows are made wider or narrower, by a quarter.
	windowStep = 100 * time.Millisecond
	// windowCalm is how long a window outlasts its last refusal.
	windowCalm = time.Second
	// widenAfter is for how many steps in a row processors must have had time: what a wider window costs shows only some steps later.
	widenAfter = 5
	// leastUnderWay is what all windows together allow at least: with fewer, processors rest while the disk is written.
	leastUnderWay = 4
	// widestWindow is as good as none: it is more than a partition's queue takes.
	widestWindow = 4096
)

func newWindows(starved func() bool) *windows {
	return &windows{starved: starved, of: map[int32]*window{}}
}

// overloaded notes that a creation was refused because the partition's work waits too long.
func (ws *windows) overloaded(partition int32, now time.Time) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	ws.adjust(now)
	if w := ws.of[partition]; w != nil {
		w.refused = now
	} else if ws.easy == 0 {
		ws.of[partition] = &window{limit: 1, refused: now}
	}
}

// enter takes a place in a partition's window, if it has one; leave gives it back, and is nil when all are taken.
func (ws *windows) enter(partition int32, now time.Time) (leave func()) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	ws.adjust(now)
	w := ws.of[partition]
	if w == nil {
		return func() {}
	}
	if w.underWay >= max(w.limit, leastUnderWay/len(ws.of)) {
		w.refused = now
		return nil
	}
	w.underWay++
	return func() {
		ws.mu.Lock()
		defer ws.mu.Unlock()
		w.underWay--
	}
}

// adjust makes a step when it is time for one.
func (ws *windows) adjust(now time.Time) {
	if now.Sub(ws.looked) < windowStep {
		return
	}
	ws.looked = now
	if ws.easy++; ws.starved() {
		ws.easy = 0
	}
	for partition, w := range ws.of {
		switch step := max(1, w.limit/4); {
		case now.Sub(w.refused) > windowCalm || w.limit > widestWindow:
			delete(ws.of, partition)
		case ws.easy == 0:
			w.limit = max(1, w.limit-step)
		case ws.easy >= widenAfter:
			w.limit += step
		}
	}
}
