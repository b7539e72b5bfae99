package gateway

import (
	"math/rand/v2"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Admit refuses, with codes.ResourceExhausted, what would only join a queue of work that has begun: while commands and jobs of the partition
// wait longer than most; 0 refuses nothing. That is known here, so a flood costs the partition nothing. From half of the time on
// more and more is refused, so that as much is taken as is worked off, and not all or nothing in turns. The same goes for jobs that workers put
// back because something does not keep up that they call: they keep only those from beginning that will call the same.
//
// A process that is flooded also bounds how many creations are under way (see windows): done must be called, once, when this one is answered.
func (s *Server) Admit(partition int32, most time.Duration, calls ...string) (done func(), err error) {
	if most <= 0 {
		return func() {}, nil
	}
	now, patience := time.Now(), most/2+rand.N(most/2+1)
	for _, called := range calls {
		if wait := s.behind.wait(called, now); wait > patience {
			return nil, status.Errorf(codes.ResourceExhausted, "%q does not keep up: jobs that call it are put back for %d ms, and the request allows %d ms; "+
				"check that it is up, or reduce the load", called, wait.Milliseconds(), most.Milliseconds())
		}
	}
	if wait := s.router.JobWait(partition); wait > patience {
		s.windows.overloaded(partition, now)
		return nil, status.Errorf(codes.ResourceExhausted, "work of partition %d waits %d ms in the queue and for a worker, and the request allows %d ms; "+
			"reduce the load, or add workers", partition, wait.Milliseconds(), most.Milliseconds())
	}
	if done = s.windows.enter(partition, now); done == nil {
		return nil, status.Errorf(codes.ResourceExhausted, "partition %d receives more work than this node's CPUs can process; "+
			"reduce the load, or add nodes", partition)
	}
	return done, nil
}
