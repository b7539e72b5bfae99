package gateway

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// bufferingWorker behaves as Camunda's Java client: it reads every job at once, and runs it even after its deadline.
type bufferingWorker struct {
	threads         int
	work            time.Duration
	varies          func(delivery int64) time.Duration // replaces work, if it is set
	runs, completed atomic.Int64
	tasks           sync.WaitGroup
}

func (w *bufferingWorker) start(ctx context.Context, jobs gatewaypb.Gateway_StreamActivatedJobsClient, reportTo gatewaypb.GatewayClient) {
	type task struct {
		key  int64
		work time.Duration
	}
	buffer := make(chan task, 100_000)
	w.tasks.Go(func() {
		defer close(buffer)
		for job, err := jobs.Recv(); err == nil; job, err = jobs.Recv() {
			delivery, work := w.runs.Add(1), w.work
			if w.varies != nil { // the microseconds keep jobs from ending at the same instant, in a random order
				work = w.varies(delivery) + time.Duration(delivery)*time.Microsecond
			}
			buffer <- task{job.Key, work}
		}
	})
	for range w.threads {
		w.tasks.Go(func() {
			for job := range buffer {
				time.Sleep(job.work)
				if _, err := reportTo.CompleteJob(ctx, &gatewaypb.CompleteJobRequest{JobKey: job.key}); err == nil {
					w.completed.Add(1)
				}
			}
		})
	}
}

func TestABacklogRunsOnceAtThePaceOfItsWorkers(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		name                string
		jobs, threads       int
		work, lease, within time.Duration
		otherGateway        bool
	}{
		{"four threads", 600, 4, s, 30 * s, 80 * s, false},
		{"one slow thread", 30, 1, 9 * s, 30 * s, 150 * s, false},
		{"a short lease", 40, 1, 2 * s, 5 * s, 45 * s, false},
		{"many threads", 600, 200, s, 30 * s, 12 * s, false},
		{"many threads and long jobs", 200, 200, 10 * s, 30 * s, 100 * s, false},
		{"reports go to another gateway", 300, 4, s, 30 * s, 45 * s, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := withEngine(t, Config{})
				g.startPaid(t, c.jobs)
				reportTo := g.client
				if c.otherGateway {
					reportTo = serve(t, Config{Router: g.Server.router}).client
				}
				ctx, stop := context.WithCancel(t.Context())
				w := &bufferingWorker{threads: c.threads, work: c.work}
				for range 2 {
					w.start(ctx, g.stream(t, ctx, &gatewaypb.StreamActivatedJobsRequest{Type: "ship", Timeout: c.lease.Milliseconds()}), reportTo)
				}
				time.Sleep(c.within)
				if runs, completed := int(w.runs.Load()), int(w.completed.Load()); runs != c.jobs || completed != c.jobs {
					t.Errorf("%d jobs were delivered %d times, and %d are complete", c.jobs, runs, completed)
				}
				stop()
				w.tasks.Wait()
			})
		})
	}
}

func TestSlowWorkIsNotQueueing(t *testing.T) {
	const s = time.Second
	always := func(d time.Duration) func(int64) time.Duration { return func(int64) time.Duration { return d } }
	slowUnless := func(quick func(job int64) bool) func(int64) time.Duration {
		return func(job int64) time.Duration {
			if quick(job) {
				return s / 10
			}
			return 6 * s
		}
	}
	for _, c := range []struct {
		name          string
		jobs, threads int
		work          func(job int64) time.Duration
		within        time.Duration
		repeats       int // how many jobs may run twice while the window finds the number of threads
	}{
		{"equal jobs", 60, 60, always(6 * s), 31 * s, 0},
		{"ten times as many", 600, 600, always(6 * s), 55 * s, 0},
		{"jobs that nearly time out", 60, 60, always(9 * s), 46 * s, 0},
		{"jobs of 5 to 7 s", 100, 100, func(job int64) time.Duration { return 5*s + time.Duration(job*7%21)*s/10 }, 60 * s, 0},
		{"a few quick jobs", 100, 100, slowUnless(func(job int64) bool { return job%20 == 1 }), 75 * s, 0},
		{"jobs that become slow", 100, 100, slowUnless(func(job int64) bool { return job <= 2 }), 75 * s, 0},
		{"one thread", 30, 1, always(6 * s), 190 * s, 0},
		{"four threads", 120, 4, always(6 * s), 220 * s, 8},
		{"four threads that become slow", 120, 4, slowUnless(func(job int64) bool { return job <= 4 }), 220 * s, 8},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := withEngine(t, Config{})
				g.startPaid(t, c.jobs)
				ctx, stop := context.WithCancel(t.Context())
				w := &bufferingWorker{threads: c.threads, varies: c.work}
				w.start(ctx, g.stream(t, ctx, &gatewaypb.StreamActivatedJobsRequest{Type: "ship", Timeout: 10_000}), g.client)
				time.Sleep(c.within)
				if runs, completed := int(w.runs.Load()), int(w.completed.Load()); runs > c.jobs+c.repeats || completed != c.jobs {
					t.Errorf("%d jobs were delivered %d times, and %d are complete", c.jobs, runs, completed)
				}
				stop()
				w.tasks.Wait()
			})
		})
	}
}

func TestAWorkerThatFinishesNothingGetsOneJobPerLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := withEngine(t, Config{})
		g.startPaid(t, 50)
		ctx, stop := context.WithCancel(t.Context())
		var w bufferingWorker
		w.start(ctx, g.stream(t, ctx, &gatewaypb.StreamActivatedJobsRequest{Type: "ship", Timeout: 60_000}), nil)
		time.Sleep(210 * time.Second)
		if got := w.runs.Load(); got != 6+3 {
			t.Errorf("got %d jobs, want the first 6 and one for each of 3 leases", got)
		}
		stop()
		w.tasks.Wait()
	})
}

func TestQuickFailuresDoNotWidenAStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const jobs = 100
		g := withEngine(t, Config{})
		g.startPaid(t, jobs)
		ctx, stop := context.WithCancel(t.Context())
		stream := g.stream(t, ctx, &gatewaypb.StreamActivatedJobsRequest{Type: "ship", Timeout: 30_000})
		for range 2 * jobs {
			time.Sleep(time.Millisecond)
			job, err := stream.Recv()
			if err != nil {
				t.Fatal(err)
			}
			if _, err := g.client.FailJob(ctx, &gatewaypb.FailJobRequest{JobKey: job.Key, Retries: 1}); err != nil {
				t.Fatal(err)
			}
		}
		w := &bufferingWorker{threads: 1, work: time.Second}
		w.start(ctx, stream, g.client)
		time.Sleep(2 * jobs * time.Second)
		if runs, completed := w.runs.Load(), w.completed.Load(); runs != jobs || completed != jobs {
			t.Errorf("after the failures, %d jobs were delivered %d times, and %d are complete", jobs, runs, completed)
		}
		stop()
		w.tasks.Wait()
	})
}
