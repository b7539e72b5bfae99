package gateway

import "time"

// longestSlowRun is the most jobs in a row that must be slow without queueing before the work itself counts as slower.
const longestSlowRun = 8

// workerPace estimates how long a worker needs for a job, and how many jobs it runs at once. The time of one job cannot tell slow
// work from queueing, but the times at which jobs end can. It assumes that a worker starts its jobs in the order of their delivery.
type workerPace struct {
	fastest     time.Duration // the shortest time that a job took, which estimates a job that did not queue
	concurrency int           // the most jobs that were seen to run at once

	ended  int         // counts the jobs that have ended
	recent []time.Time // the ends that are more recent than the fastest job's time, oldest first

	slow        int           // the length of the current run of slow jobs
	slowFastest time.Duration // the shortest time among them
}

// end notes the end of a job, and returns a lower bound on the jobs that ran at once with it, including itself.
func (p *workerPace) end(job *sentJob, now time.Time) (running int) {
	took := now.Sub(job.sent)
	if !job.failed && !job.repeated {
		p.fastest = min(p.fastest, took)
	}
	latestStart := now.Add(-p.fastest / 4 * 3)
	for len(p.recent) > 0 && !p.recent[0].After(latestStart) {
		p.recent = p.recent[1:]
	}
	// Earlier jobs that are still unfinished started before this one, so they are running.
	running = job.position - (p.ended - job.endedBefore)
	if took <= p.fastest+p.fastest/8 { // it did not queue, so the jobs that have just ended also ran beside it
		running += len(p.recent)
	}
	p.recent = append(p.recent, now)
	p.ended++
	return running
}

// slowsDown raises the estimate of a job's time once a run of jobs has exceeded the target without queueing, and reports whether it did.
func (p *workerPace) slowsDown(job *sentJob, took, target time.Duration) bool {
	switch {
	case took <= target:
		p.slow = 0
		return false
	case job.position > p.concurrency: // it may have queued
		return false
	case p.slow == 0 || took < p.slowFastest:
		p.slowFastest = took
	}
	p.slow++
	if p.slow < min(p.concurrency+2, longestSlowRun) { // a small window would take long to collect a long run
		return false
	}
	p.fastest, p.slow = p.slowFastest, 0
	return true
}
