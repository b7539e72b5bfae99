package gateway

import (
	"sync"
	"sync/atomic"
	"time"
)

// windows bound how many creations are under way to each partition while this process is flooded.
//
// How long work waits is known only when much of it does. Refusing by that alone takes everything and nothing in turns, and keeps so
// much work going that answers, refusals too, wait for a processor behind it. So when work waits too long and processors are short,
// the partition's window closes: the next creation is taken when the one before is answered. That paces them as acknowledgements
// pace TCP (Jacobson 1988). The window widens while processors have time, and is gone when nobody is refused any more. Where
// something else is short, workers for instance, there is none.
//
// A short queue stands before each window. Requests arrive in bursts, and a rejected caller stays away for a second, so without a queue
// the slots would often be idle. Overload keeps the queue full, so its length follows the window's pace: a fixed one would delay every
// request on a slow node, and reject many only after their wait.
type windows struct {
	starved func() bool // whether goroutines have waited for processors since it was last called
	nodes   func() int  // how many nodes the cluster has

	// unpaced counts the creations under way that met no window.
	unpaced atomic.Int32

	mu     sync.Mutex
	least  int // this node's share of leastUnderWay
	of     map[int32]*window
	looked time.Time // when starved was last called,
	easy   int       // and how often in a row it has said no
}

// window is that of one partition.
type window struct {
	underWay, limit int
	refused         time.Time // the last time
	queue           fairQueue
	took            time.Duration // how long a creation holds its slot, smoothed
}

const (
	// windowStep is how often windows are made wider or narrower, by a quarter.
	windowStep = 100 * time.Millisecond
	// windowCalm is how long a window outlasts its last refusal. It must still exist when the rejected callers retry.
	windowCalm = 3 * time.Second
	// widenAfter is for how many steps in a row processors must have had time: what a wider window costs shows only some steps later.
	widenAfter = 5
	// leastUnderWay is what the windows of all nodes together allow at least: with fewer, processors rest while the disk is written, and
	// few commands share a commit. With more, small nodes admit so much that their rejections wait for a processor.
	leastUnderWay = 8
	// minBurst is how many unpaced creations must be under way for a late response to mean overload, and not a slow disk or an election.
	minBurst = 128
	// maxQueued is how many creations of one tenant may wait before all windows together.
	maxQueued = 128
	// queueMargin is how many times the expected wait in the queue must fit into MaxJobWait, because the pace varies.
	queueMargin = 8
	// widestWindow is as good as none: it is more than a partition's queue takes.
	widestWindow = 4096
)

func newWindows(starved func() bool, nodes func() int) *windows {
	return &windows{starved: starved, nodes: nodes, of: map[int32]*window{}}
}

// overloaded notes that the partition's work waits too long.
func (ws *windows) overloaded(partition int32, now time.Time) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	ws.adjust(now)
	if w := ws.of[partition]; w != nil {
		w.refused = now
	} else if ws.easy == 0 {
		ws.least = leastUnderWay / max(1, ws.nodes())
		ws.of[partition] = &window{limit: 1, refused: now, took: windowStep}
	}
}

// enter waits for a slot in the partition's window, if it has one. leave frees the slot. It is nil if the tenant's queue is full, or if
// no slot came in time.
func (ws *windows) enter(c Creation) (leave func()) {
	w, served := ws.join(c)
	switch {
	case w == nil:
		return ws.watch(c)
	case served == nil:
		return nil
	}
	select {
	case <-served:
	case <-time.After(c.MaxJobWait):
		ws.mu.Lock()
		defer ws.mu.Unlock()
		if w.queue.remove(c.Tenant, served) {
			w.refused = time.Now()
			return nil
		}
	}
	entered := time.Now()
	return func() {
		ws.mu.Lock()
		defer ws.mu.Unlock()
		w.took += (time.Since(entered) - w.took) / 8
		w.underWay--
		ws.fill(w)
	}
}

// watch closes the window if a creation's response is late during a burst. The partition reports its wait only about a second later,
// and a sudden overload would have all of that second admitted.
func (ws *windows) watch(c Creation) (leave func()) {
	ws.unpaced.Add(1)
	late := time.AfterFunc(c.MaxJobWait/2, func() {
		if ws.unpaced.Load() >= minBurst {
			ws.overloaded(c.Partition, time.Now())
		}
	})
	return func() {
		late.Stop()
		ws.unpaced.Add(-1)
	}
}

// join queues a creation. w is nil without a window, and served is nil if the tenant's queue is full.
func (ws *windows) join(c Creation) (w *window, served chan struct{}) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	w, full := ws.find(c)
	if w != nil && !full {
		served = w.queue.push(c.Tenant)
		ws.fill(w)
	}
	return w, served
}

// full reports whether the tenant's queue is full.
func (ws *windows) full(c Creation) bool {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	_, full := ws.find(c)
	return full
}

// find returns the partition's window, or nil. A full queue counts as a rejection.
func (ws *windows) find(c Creation) (w *window, full bool) {
	now := time.Now()
	ws.adjust(now)
	w = ws.of[c.Partition]
	if w == nil || ws.canQueue(w, c) {
		return w, false
	}
	w.refused = now
	return w, true
}

// canQueue reports whether a creation can expect its turn soon. Each waiting tenant has one turn for each of its own tenant's.
func (ws *windows) canQueue(w *window, c Creation) bool {
	queued := len(w.queue.waiters[c.Tenant])
	if queued >= max(1, maxQueued/len(ws.of)) {
		return false
	}
	wait := time.Duration(queued*len(w.queue.waiters)) * w.took / time.Duration(ws.slots(w))
	return wait <= c.MaxJobWait/queueMargin
}

func (ws *windows) slots(w *window) int { return max(w.limit, ws.least/max(1, len(ws.of))) }

// fill gives the free slots to waiting creations.
func (ws *windows) fill(w *window) {
	for w.underWay < ws.slots(w) && w.queue.serve() {
		w.underWay++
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
			w.limit = widestWindow
		case ws.easy == 0:
			w.limit = max(1, w.limit-step)
		case ws.easy >= widenAfter:
			w.limit += step
		}
		ws.fill(w)
	}
}
