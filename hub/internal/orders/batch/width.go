package batch

import "time"

// quickRow is a duration below which a batch's rows wait for the hub's CPU rather than for a place.
const quickRow = 50 * time.Millisecond

// width is how many of its tenant's slots one batch may fill. It doubles after each part whose rows were about as quick as at the
// narrowest width. Slower rows have queued, at a place's limit or for the CPU, so it is then halved.
type width struct {
	rows int
	// base is the mean duration of a row in the last part at the narrowest width.
	base time.Duration
}

// after returns the width for the next part. mean is the mean duration of this part's rows.
func (w width) after(mean time.Duration) width {
	if w.rows <= paymentsAtOnce {
		w = width{rows: paymentsAtOnce, base: mean}
	}
	if w.base >= quickRow && 2*mean <= 3*w.base {
		w.rows = min(2*w.rows, maxWindow)
	} else {
		w.rows = max(w.rows/2, paymentsAtOnce)
	}
	return w
}

func (w *window) widthOf(batch string) int {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return max(w.widths[batch].rows, paymentsAtOnce)
}

// adapt changes the width of a batch after a part.
func (w *window) adapt(batch string, mean time.Duration) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	next := w.widths[batch].after(mean)
	if len(w.widths) > stepsAtOnce { // A node need not see the end of a batch. Those that still run soon grow again.
		clear(w.widths)
	}
	w.widths[batch] = next
}
