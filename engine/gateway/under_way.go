package gateway

import (
	"context"
	"strconv"
	"sync"
	"time"

	"google.golang.org/grpc/metadata"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/record"
)

// AtOnceKey names, in the metadata of StreamActivatedJobs, how many jobs the worker does at once. Then the stream brings no more than twice as
// many before the worker has reported some: what it cannot begin waits with the engine, where every worker may take it, and not leased in buffers
// on the way. Clients that do not know the key get jobs as fast as they finish them.
const AtOnceKey = "payhub-jobs-at-once"

// atOnce is what a worker says under AtOnceKey; 0 if it says nothing.
func atOnce(ctx context.Context) int {
	md, _ := metadata.FromIncomingContext(ctx)
	if values := md.Get(AtOnceKey); len(values) == 1 {
		if n, err := strconv.Atoi(values[0]); err == nil && n > 0 {
			return min(n, mostAtOnce)
		}
	}
	return 0
}

// UrgentKey says, in the metadata of StreamActivatedJobs, that somebody waits for what these jobs are part of: CreateOnce may be refused while they wait
// for workers.
const UrgentKey = "payhub-urgent"

func urgent(ctx context.Context) bool {
	md, _ := metadata.FromIncomingContext(ctx)
	return len(md.Get(UrgentKey)) > 0
}

// mostAtOnce bounds the jobs of one stream that the gateway remembers.
const mostAtOnce = 10_000

// reconcileEvery is how often an adaptive window queries the engine for jobs that have ended without a report to this gateway.
const reconcileEvery = 250 * time.Millisecond

// underWay has the streamed jobs that have not ended, and returns their credits when they do. The zero value is ready.
type underWay struct {
	mu sync.Mutex
	of map[int64]*sentJob // by key
}

// sentJob is one delivery of a job.
type sentJob struct {
	key      int64
	window   *jobWindow
	position int // the unfinished jobs of its window when it was sent, including itself
	sent     time.Time
	until    time.Time // its lease ends; a report may never come

	endedBefore int  // the jobs of its window that had ended when it was sent
	repeated    bool // its worker may still report an earlier delivery, so its time says nothing
	reported    bool // its worker has completed it, or thrown an error
	failed      bool
}

// sent notes a job before it is sent. If it was sent before, its lease had ended there.
func (u *underWay) sent(key int64, w *jobWindow) {
	now := time.Now()
	u.mu.Lock()
	if u.of == nil {
		u.of = map[int64]*sentJob{}
	}
	earlier := u.of[key]
	credits := u.remove(earlier)
	job := &sentJob{key: key, window: w, position: len(w.jobs) + 1, sent: now, until: now.Add(w.lease)}
	job.endedBefore, job.repeated = w.pace.ended, earlier != nil || w.expired[key]
	u.of[key], w.jobs[key] = job, job
	u.mu.Unlock()
	if credits > 0 {
		earlier.window.stream.Grant(credits)
	}
}

// extended notes a longer lease.
func (u *underWay) extended(key int64, lease time.Duration) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if job := u.of[key]; job != nil {
		job.until = time.Now().Add(lease)
	}
}

// reported ends the current delivery of a job, whatever the result of the report.
func (u *underWay) reported(key int64) {
	u.mu.Lock()
	job := u.of[key]
	if job != nil {
		job.reported = true
	}
	u.mu.Unlock()
	u.end(job)
}

// failed ends the current delivery of a job that its worker could not do.
func (u *underWay) failed(key int64) {
	u.mu.Lock()
	job := u.of[key]
	if job != nil {
		job.failed = true
	}
	u.mu.Unlock()
	u.end(job)
}

// end ends a delivery, unless it is nil or has already ended.
func (u *underWay) end(job *sentJob) {
	u.mu.Lock()
	credits := u.remove(job)
	u.mu.Unlock()
	if credits > 0 {
		job.window.stream.Grant(credits)
	}
}

// remove is end without the grant. The caller holds u.mu.
func (u *underWay) remove(job *sentJob) (credits int) {
	if job == nil || u.of[job.key] != job {
		return 0
	}
	delete(u.of, job.key)
	return job.window.finish(job, time.Now())
}

// watch ends the jobs of a window that are never reported, until the context ends.
func (u *underWay) watch(ctx context.Context, w *jobWindow, engine cluster.Asker) {
	every := max(w.lease, time.Second)
	if w.adaptive {
		every = reconcileEvery
	}
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		select {
		case now := <-tick.C:
			u.expire(w, now)
			if w.adaptive {
				u.reconcile(ctx, w, engine, now)
			}
		case <-ctx.Done():
			return
		}
	}
}

// expire ends the jobs whose lease and grace have ended.
func (u *underWay) expire(w *jobWindow, now time.Time) {
	for _, job := range u.matching(w, func(job *sentJob) bool { return job.until.Add(w.grace()).Before(now) }) {
		u.end(job)
	}
}

// reconcile ends the jobs that were canceled, or reported to another gateway behind the same load balancer.
func (u *underWay) reconcile(ctx context.Context, w *jobWindow, engine cluster.Asker, now time.Time) {
	jobs := u.matching(w, func(job *sentJob) bool {
		expiring := job.until.Sub(now) < reconcileEvery // left to expire, because the engine's response would cut its grace short
		return now.Sub(job.sent) >= reconcileEvery && !expiring
	})
	byPartition := map[int32][]int64{}
	for key := range jobs {
		id := record.PartitionOf(key)
		byPartition[id] = append(byPartition[id], key)
	}
	for id, keys := range byPartition {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		ended, _ := cluster.EndedLeases(ctx, engine, id, keys) // after an error the jobs count until the next query
		cancel()
		for _, key := range ended {
			u.end(jobs[key])
		}
	}
}

func (u *underWay) matching(w *jobWindow, matches func(*sentJob) bool) map[int64]*sentJob {
	u.mu.Lock()
	defer u.mu.Unlock()
	found := map[int64]*sentJob{}
	for key, job := range w.jobs {
		if matches(job) {
			found[key] = job
		}
	}
	return found
}

// over forgets the jobs of a stream that has ended.
func (u *underWay) over(w *jobWindow) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for key := range w.jobs {
		delete(u.of, key)
	}
}
