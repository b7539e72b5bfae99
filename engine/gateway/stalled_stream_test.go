package gateway

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc"
)

// slowWorker reads one job for each value on its channel.
type slowWorker struct {
	grpc.ServerStream
	reads chan struct{}
}

func (w slowWorker) Send(*gatewaypb.ActivatedJob) error {
	<-w.reads
	return nil
}

func TestStalledStreamYieldsItsQueuedJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		router := &gatewaytest.Router{Available: []int64{key2}}
		router.OnJobsAvailable(func(string) {})
		router.Lease(2, record.Record{}, &record.JobBatch{MaxJobsToActivate: 1})
		jobs := &gatewaytest.Stream{Jobs: make(chan StreamedJob, 1)}
		jobs.Jobs <- StreamedJob{Key: key2, Job: &record.Job{}}
		worker := slowWorker{reads: make(chan struct{})}
		sender := (&Server{router: router}).newJobSender(jobs, worker)
		for _, c := range []struct {
			stall     time.Duration
			available []int64
			credits   int
		}{{stallTime / 2, nil, 0}, {2 * stallTime, []int64{key2}, 1}, {2 * stallTime, []int64{key2}, 1}} {
			before := jobs.Granted()
			go func() { _ = sender.send(&gatewaypb.ActivatedJob{}) }()
			time.Sleep(c.stall)
			if available, _ := router.Jobs(); !slices.Equal(available, c.available) || jobs.Granted() != before {
				t.Errorf("stalled for %v: available %v, %d credits", c.stall, available, jobs.Granted())
			}
			worker.reads <- struct{}{}
			if synctest.Wait(); jobs.Granted() != c.credits {
				t.Errorf("resumed after %v: %d credits, want %d", c.stall, jobs.Granted(), c.credits)
			}
		}
	})
}
