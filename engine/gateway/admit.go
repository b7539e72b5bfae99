package gateway

import (
	"math/rand/v2"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Creation describes a new instance to load shedding.
type Creation struct {
	Tenant    string
	Partition int32
	// MaxJobWait is how long work may be queued before the creation is rejected. Zero rejects nothing.
	MaxJobWait time.Duration
	// Calls names what its jobs will call; see BehindKey.
	Calls []string
}

// Admission sheds load before it costs a partition anything. Its errors have codes.ResourceExhausted.
type Admission struct {
	router  Router
	behind  *behind
	windows *windows
	shares  shares
}

// lenience is how many times MaxJobWait a tenant below its fair share tolerates. The busier tenants are shed first, which normally keeps
// the wait far below that.
const lenience = 10

// Enter admits or rejects a creation. When CPU is short, it may wait up to MaxJobWait for a slot; see windows. The caller calls done once,
// when the creation has its response.
func (a *Admission) Enter(c Creation) (done func(), err error) {
	if c.MaxJobWait <= 0 {
		return func() {}, nil
	}
	// From half of the limit on, more and more is rejected. A single threshold would admit all and nothing in turns.
	if err := a.check(c, c.MaxJobWait/2+rand.N(c.MaxJobWait/2+1)); err != nil {
		return nil, err
	}
	if done = a.windows.enter(c); done == nil {
		return nil, shortOfCPU(c)
	}
	a.shares.add(c.Tenant, time.Now())
	return done, nil
}

// Check returns an error if Enter is certain to reject a creation now. It takes no slot and does not wait.
func (a *Admission) Check(c Creation) error {
	if c.MaxJobWait <= 0 {
		return nil
	}
	if err := a.check(c, c.MaxJobWait); err != nil {
		return err
	}
	if a.windows.full(c) {
		return shortOfCPU(c)
	}
	return nil
}

// check rejects a creation while its partition's work, or jobs that call the same as it will, wait longer than limit.
func (a *Admission) check(c Creation, limit time.Duration) error {
	now := time.Now()
	if a.shares.below(c.Tenant, now) {
		limit = lenience * c.MaxJobWait
	}
	for _, called := range c.Calls {
		if wait := a.behind.wait(called, now); wait > limit {
			return status.Errorf(codes.ResourceExhausted,
				"%q does not keep up: jobs that call it are put back for %d ms, and the request allows %d ms; check that it is up, or reduce the load",
				called, wait.Milliseconds(), c.MaxJobWait.Milliseconds())
		}
	}
	if wait := a.router.JobWait(c.Partition); wait > limit {
		a.windows.overloaded(c.Partition, now)
		return status.Errorf(codes.ResourceExhausted,
			"work of partition %d waits %d ms in the queue and for a worker, and the request allows %d ms; reduce the load, or add workers",
			c.Partition, wait.Milliseconds(), c.MaxJobWait.Milliseconds())
	}
	return nil
}

func shortOfCPU(c Creation) error {
	return status.Errorf(codes.ResourceExhausted,
		"partition %d receives more work than this node's CPUs can process; reduce the load, or add nodes", c.Partition)
}
