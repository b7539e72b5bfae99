package batch

import (
	"context"
	"sync"

	"golang.org/x/sync/semaphore"
)

// initialWindow is small enough for a scheme that serves one request a second.
const initialWindow = 4

// maxWindow is the same for one batch and for several, so a wide batch takes no more from single payments than narrow ones together.
const maxWindow = batchesAtOnce * paymentsAtOnce

// window limits the rows of one tenant that are in flight, over all of its batches on this node. Like TCP's congestion window it grows
// with each row that the scheme serves in time, and is halved by each one that it does not. A payment's timeouts start with the payment,
// so rows must queue here and not at the scheme. It is safe for concurrent use.
type window struct {
	// batches admits the batches that start rows, in the order of their arrival.
	batches *semaphore.Weighted

	mutex    sync.Mutex
	size     int
	inFlight int
	waiting  int
	widths   map[string]width // by batch
	freed    chan struct{}    // closed and replaced when a row leaves
}

func newWindow() *window {
	return &window{batches: semaphore.NewWeighted(batchesAtOnce), size: initialWindow, freed: make(chan struct{}), widths: map[string]width{}}
}

// enter waits for a slot.
func (w *window) enter(ctx context.Context) error {
	w.addWaiting(1)
	defer w.addWaiting(-1)
	for {
		w.mutex.Lock()
		admitted, freed := w.inFlight < w.size, w.freed
		if admitted {
			w.inFlight++
		}
		w.mutex.Unlock()
		if admitted {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-freed:
		}
	}
}

func (w *window) addWaiting(n int) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.waiting += n
}

// leave frees a slot.
func (w *window) leave() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.inFlight--
	close(w.freed)
	w.freed = make(chan struct{})
}

func (w *window) grow() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.inFlight >= w.size || w.waiting > 0 { // a window that is not full says nothing about a larger one
		w.size = min(w.size+1, maxWindow)
	}
}

func (w *window) shrink() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.size = max(w.size/2, 1)
}
