package gateway

import "time"

// workerPace estimates how long a worker needs for a job, and how many jobs it runs at once. The time of one job cannot tell slow
// work from queueing, but the times at which jobs end can. It assumes that a worker starts its jobs in the order of their delivery.
type workerPace struct {
	jobTime     time.Duration // the time of a job that does not queue
	concurrency int           // the most jobs that were seen to run at once

	ended  int         // counts the jobs that have ended
	recent []time.Time // the ends that are more recent than one job's time, oldest first
}

// end notes the end of a job, and returns a lower bound on the jobs that ran at once with it, including itself.
func (p *workerPace) end(job *sentJob, now time.Time) (running int) {
	latestStart := now.Add(-p.jobTime / 4 * 3)
	for len(p.recent) > 0 && !p.recent[0].After(latestStart) {
		p.recent = p.recent[1:]
	}
	// Earlier jobs that are still unfinished started before this one, so they are running.
	running = job.position - (p.ended - job.endedBefore)
	if !p.exceededBy(now.Sub(job.sent)) { // it did not queue, so the jobs that have just ended also ran beside it
		running += len(p.recent)
	}
	p.recent = append(p.recent, now)
	p.ended++
	return running
}

// exceededBy reports whether a duration is clearly longer than one job's time.
func (p *workerPace) exceededBy(d time.Duration) bool { return d > p.jobTime+p.jobTime/8 }

// ranAtLeast returns a lower bound on the running time of a job that ends now. A queued job starts when another ends, so this one
// has been running since the last end at the latest.
func (p *workerPace) ranAtLeast(job *sentJob, now time.Time) time.Duration {
	if len(p.recent) == 0 {
		return now.Sub(job.sent)
	}
	return min(now.Sub(job.sent), now.Sub(p.recent[len(p.recent)-1]))
}
