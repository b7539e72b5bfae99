package gateway

import "time"

// assumedJobTime is how long a job is assumed to take a worker that has not finished one yet.
const assumedJobTime = 10 * time.Second

// leasesPerProbe is how many leases pass before a window tests again whether its worker can run one more job at once.
const leasesPerProbe = 10

// reportsToRecover is how many jobs in a row must be reported in time before a worker is assumed to hold no expired jobs.
const reportsToRecover = 4

// jobWindow bounds the unfinished jobs of one stream. HTTP/2 flow control cannot do that: a client buffers hundreds of jobs, and runs
// them even after their leases have ended and another worker has them.
//
// A worker that declares its concurrency has a fixed window. Any other window covers the jobs that the worker is seen to run at once,
// and a queue that it can finish early in their leases.
type jobWindow struct {
	stream   JobStream
	lease    time.Duration
	adaptive bool

	// The mutex of underWay guards these fields.
	size   int
	excess int // how much the window has yet to shrink, by one for each job that ends
	jobs   map[int64]*sentJob
	pace   workerPace
	speed  speedChange
	probed time.Time // when the window last exceeded the worker's concurrency on purpose, or a job timed out

	expired map[int64]bool // the jobs that have timed out, and that the worker may still report
	inTime  int            // the jobs that were reported since the last timeout
}

// newJobWindow grants a stream its first credits. declared is the worker's concurrency, or 0.
func newJobWindow(config *Config, stream JobStream, lease time.Duration, declared int) *jobWindow {
	w := &jobWindow{stream: stream, lease: lease, adaptive: declared == 0, size: 2 * declared, jobs: map[int64]*sentJob{}}
	w.pace.jobTime, w.expired = lease, map[int64]bool{}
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
	before := w.size
	took, lease := now.Sub(job.sent), job.until.Sub(job.sent)
	// Jobs fail at once while their target is down, which says nothing about the pace after it recovers.
	showsPace := !job.failed && !job.repeated
	if showsPace && took < lease {
		w.followSpeed(job, now)
	}
	running := w.pace.end(job, now)
	// A late job has queued for half of the time that its lease had to spare. The target is lower, so that a worker can slow down.
	late := w.pace.jobTime + (lease-w.pace.jobTime)/2
	target := min(late, max(2*w.pace.jobTime, lease/10))
	fitsOneMore := took/time.Duration(job.position) <= target/time.Duration(w.size+1)
	needsMore := 2*job.position >= w.size
	switch {
	case took >= late || w.excess > 0:
		w.size, w.excess = max(w.size-1, 1), max(w.excess-1, 0)
	case showsPace && fitsOneMore && needsMore:
		w.size++
	}
	switch {
	case took >= lease:
		w.timedOut(job, now)
	case job.reported:
		if w.inTime++; w.inTime == reportsToRecover {
			clear(w.expired)
		}
		if showsPace {
			w.remeasure(took, now)
			w.coverConcurrency(running, now)
		}
	}
	w.size = min(w.size, max(mostAtOnce, before))
	return 1 + w.size - before
}

// coverConcurrency keeps the window at least as large as the worker's concurrency, however slow its jobs are. As in TCP's slow start,
// the window doubles for as long as the worker runs more jobs at once than before. After that it probes with a single job.
func (w *jobWindow) coverConcurrency(running int, now time.Time) {
	switch {
	case running > w.pace.concurrency:
		w.pace.concurrency = running
		w.size, w.probed = max(w.size, 2*running), now
		w.excess, w.speed.explained = 0, now
	case now.Sub(w.probed)/leasesPerProbe >= w.lease:
		w.size, w.probed = max(w.size, w.pace.concurrency+1), now
	default:
		w.size = max(w.size, w.pace.concurrency)
	}
}

// timedOut postpones the next probe. If the job should not have queued, the worker has lost capacity.
func (w *jobWindow) timedOut(job *sentJob, now time.Time) {
	w.probed, w.inTime = now, 0
	if len(w.expired) < mostAtOnce {
		w.expired[job.key] = true
	}
	if job.position <= w.pace.concurrency {
		w.pace.concurrency--
	}
}

// grace is how long a job keeps its credit after its lease has ended. The worker is probably still running it, so a job that was sent
// in its place would queue and time out too.
func (w *jobWindow) grace() time.Duration {
	if !w.adaptive || w.pace.jobTime >= w.lease {
		return 0
	}
	return w.pace.jobTime
}
