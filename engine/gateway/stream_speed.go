package gateway

import "time"

// speedChange is what a jobWindow needs to follow a worker whose jobs become slower or faster.
type speedChange struct {
	before    *windowEstimate // from before the worker slowed down; nil if it has not
	explained time.Time       // when a job's time last agreed with the estimate
	measuring bool            // the queue is being drained, in order to time a job that does not queue
}

// windowEstimate is the part of a jobWindow that depends on the worker's speed.
type windowEstimate struct {
	jobTime           time.Duration
	concurrency, size int
}

// followSpeed corrects the estimate of a job's time by a job that has ended within its lease.
//
// One slow job raises the estimate, so that a concurrent worker is not starved. That may be wrong: quick jobs that have queued behind
// a slow one also end together. The next quick job therefore undoes all that was concluded from the slowdown.
func (w *jobWindow) followSpeed(job *sentJob, now time.Time) {
	took, ran := now.Sub(job.sent), w.pace.ranAtLeast(job, now)
	if w.speed.measuring && job.position <= w.pace.concurrency {
		ran, w.speed.measuring = took, false
	}
	if before := w.speed.before; before != nil && took < w.pace.jobTime/2 {
		w.pace.jobTime = before.jobTime
		w.pace.concurrency = min(w.pace.concurrency, before.concurrency)
		w.excess = w.size - before.size
		w.speed.before = nil
	}
	if w.pace.exceededBy(ran) {
		if w.speed.before == nil {
			w.speed.before = &windowEstimate{w.pace.jobTime, w.pace.concurrency, w.size}
		}
		w.pace.jobTime, w.probed = ran, time.Time{}
	}
	w.pace.jobTime = min(w.pace.jobTime, took)
}

// remeasure drains the worker's queue once its jobs have seemed to queue for a whole lease. While the window stays full, a gradual
// slowdown looks the same.
func (w *jobWindow) remeasure(took time.Duration, now time.Time) {
	switch {
	case took <= max(w.pace.jobTime/2*3, w.lease/10):
		w.speed.explained = now
	case now.Sub(w.speed.explained) > w.lease:
		w.speed.explained, w.speed.measuring = now, true
		w.excess = w.size - w.pace.concurrency
	}
}
