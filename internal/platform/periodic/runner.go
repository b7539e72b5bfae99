package periodic

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	// retryInterval is the longest pause before the first run, and after one that has not succeeded.
	retryInterval = time.Minute
	// overdueMargin allows for some retries.
	overdueMargin = 5 * retryInterval
)

// ErrStandby is what a job returns while another node has the duty to run it.
var ErrStandby = errors.New("another node runs this job")

// Func is one run of a job. It must return when ctx ends.
type Func func(ctx context.Context, now time.Time) error

// Status is the state of a job on one node.
type Status struct {
	Job
	// LastSuccess is zero before the first.
	LastSuccess time.Time
	// Failure is the error of the last run, or empty.
	Failure   string
	IsOverdue bool

	// upToDateAt is the latest of the start, the last success and the last standby.
	upToDateAt time.Time
}

// Runner runs the jobs of a node. It is safe for concurrent use.
type Runner struct {
	now func() time.Time
	log *slog.Logger

	mu     sync.Mutex
	byName map[string]Status
}

// NewRunner returns a runner whose jobs get their time from now. Pauses and deadlines use timers, which a jump of the clock does not move.
func NewRunner(now func() time.Time, log *slog.Logger) *Runner {
	return &Runner{now: now, log: log, byName: map[string]Status{}}
}

// Run repeats a job until ctx ends.
func (r *Runner) Run(ctx context.Context, job Job, do Func) {
	status := Status{Job: job, upToDateAt: r.now()}
	r.publish(status)
	defer r.withdraw(job)
	shortPause := min(job.Interval, retryInterval)
	pause := shortPause
	if job.RunsAtStart {
		pause = 0
	}
	for retry.Sleep(ctx, pause) {
		bounded, cancel := context.WithTimeout(ctx, job.Deadline)
		err := do(bounded, r.now())
		cancel()
		lastFailure := status.Failure
		pause, status.Failure = shortPause, ""
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			pause, status.LastSuccess, status.upToDateAt = job.Interval, r.now(), r.now()
		case errors.Is(err, ErrStandby):
			status.upToDateAt = r.now()
		default:
			if status.Failure = err.Error(); status.Failure != lastFailure {
				r.log.Warn("a periodic job failed; retrying", "job", job.Name, "error", err)
			}
		}
		r.publish(status)
	}
}

func (r *Runner) publish(status Status) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.byName[status.Name] = status
}

// withdraw keeps a job that new settings have ended from becoming overdue.
func (r *Runner) withdraw(job Job) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.byName, job.Name)
}

// Statuses lists the jobs that are running, in the order of their names.
func (r *Runner) Statuses() (list []Status) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(r.byName)) {
		s := r.byName[name]
		s.IsOverdue = r.now().Sub(s.upToDateAt) > s.Interval+s.Deadline+overdueMargin
		list = append(list, s)
	}
	return list
}
