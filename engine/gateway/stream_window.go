package gateway

import "time"

// assumedJobTime is how long a job is assumed to take a worker that has not finished one yet.
const assumedJobTime = 10 * time.Second

// jobWindow bounds the unfinished jobs of one stream. HTTP/2 flow control cannot do that: a client buffers hundreds of jobs, and runs
// them even after their leases have ended and another worker has them.
//
// A worker that declares its concurrency has a fixed window. Any other window follows the time that the worker takes for its jobs.
type jobWindow struct {
	stream   JobStream
	lease    time.Duration
	adaptive bool

	// The mutex of underWay guards these fields.
	size    int
	jobs    map[int64]*sentJob
	fastest time.Duration // the shortest time that a job took, which estimates a job that did not queue
}

// newJobWindow grants a stream its first credits. declared is the worker's concurrency, or 0.
func newJobWindow(config *Config, stream JobStream, lease time.Duration, declared int) *jobWindow {
	w := &jobWindow{stream: stream, lease: lease, adaptive: declared == 0, size: 2 * declared, jobs: map[int64]*sentJob{}, fastest: lease}
	if w.adaptive {
		w.size = min(max(int(lease/assumedJobTime), 2), config.StreamCredits)
	}
	// With fewer credits than partitions, the credits have to rotate even while there are no jobs.
	w.size = max(w.size, len(config.Router.PartitionIDs()))
	stream.Grant(w.size)
	return w
}

// finish removes a job that has ended in any way, and returns the credits that the stream gets for it.
func (w *jobWindow) finish(job *sentJob, now time.Time) (credits int) {
	delete(w.jobs, job.key)
	if !w.adaptive {
		return 1
	}
	took, lease := now.Sub(job.sent), job.until.Sub(job.sent)
	if !job.failed {
		w.fastest = min(w.fastest, took)
	}
	// A late job has queued for half of the time that its lease had to spare. The target is lower, so that a worker can slow down.
	late := w.fastest + (lease-w.fastest)/2
	target := min(late, max(2*w.fastest, lease/10))
	fitsOneMore := took/time.Duration(job.position) <= target/time.Duration(w.size+1)
	needsMore := 2*job.position >= w.size
	switch {
	case took >= late && w.size > 1:
		w.size--
		return 0
	case took >= late: // the window cannot shrink further
	case job.failed: // jobs fail at once while their target is down, which says nothing about the pace after it recovers
	case fitsOneMore && needsMore && w.size < mostAtOnce:
		w.size++
		return 2
	}
	return 1
}
