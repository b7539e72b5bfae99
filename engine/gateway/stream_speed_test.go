package gateway

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// startOrders creates jobs of the type "ship" at an interval.
func (g *gatewayUnderTest) startOrders(t *testing.T, n int, every time.Duration) {
	for range n {
		g.startPaid(t, 1)
		time.Sleep(every)
	}
}

func TestAStreamFollowsItsWorkersSpeed(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	type phase struct {
		jobs        int
		every       time.Duration // between new jobs
		work, slows time.Duration // the time of the first job, and how much longer each later one takes
		within      time.Duration // after the last new job
	}
	quick := phase{jobs: 10, every: 100 * ms, work: 20 * ms}
	quickBacklog := phase{jobs: 60, work: 20 * ms, within: 2 * s}
	slow := phase{jobs: 60, work: 6 * s, within: 31 * s} // as long as on a new stream
	for _, c := range []struct {
		name             string
		threads, repeats int
		phases           []phase
	}{
		{"quick, then slow", 60, 0, []phase{quick, slow}},
		{"back and forth", 60, 0, []phase{slow, quickBacklog, slow, quick, slow}},
		{"slower, but never late", 60, 0, []phase{quick, {jobs: 60, work: 900 * ms, within: 5 * s}}},
		{"gradually slower", 60, 0, []phase{quick, {jobs: 120, every: 300 * ms, work: 20 * ms, slows: 35 * ms, within: 20 * s}}},
		{"one thread", 1, 2, []phase{quick, {jobs: 20, work: 6 * s, within: 135 * s}, quickBacklog}},
		{"four threads", 4, 8, []phase{quick, {jobs: 60, work: 6 * s, within: 115 * s}, quickBacklog}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := withEngine(t, Config{})
				ctx, stop := context.WithCancel(t.Context())
				current := make(chan phase, 1)
				w := &bufferingWorker{threads: c.threads, varies: func(int64) time.Duration {
					p := <-current
					current <- phase{work: p.work + p.slows, slows: p.slows}
					return p.work
				}}
				w.start(ctx, g.stream(t, ctx, &gatewaypb.StreamActivatedJobsRequest{Type: "ship", Timeout: 10_000}), g.client)
				jobs := 0
				current <- phase{}
				for i, p := range c.phases {
					<-current
					current <- p
					g.startOrders(t, p.jobs, p.every)
					time.Sleep(p.within)
					jobs += p.jobs
					if runs, completed := int(w.runs.Load()), int(w.completed.Load()); runs > jobs+c.repeats || completed != jobs {
						t.Errorf("after phase %d, %d jobs were delivered %d times, and %d are complete", i, jobs, runs, completed)
					}
				}
				stop()
				w.tasks.Wait()
			})
		})
	}
}

func TestQuickJobsBehindASlowOneAreNotConcurrency(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const jobs = 300
		g := withEngine(t, Config{})
		g.startPaid(t, jobs)
		ctx, stop := context.WithCancel(t.Context())
		w := &bufferingWorker{threads: 1, varies: func(job int64) time.Duration {
			if job%40 == 0 {
				return 5 * time.Second
			}
			return 50 * time.Millisecond
		}}
		w.start(ctx, g.stream(t, ctx, &gatewaypb.StreamActivatedJobsRequest{Type: "ship", Timeout: 10_000}), g.client)
		time.Sleep(time.Minute)
		if runs, completed := w.runs.Load(), w.completed.Load(); runs != jobs || completed != jobs {
			t.Errorf("%d jobs were delivered %d times, and %d are complete", jobs, runs, completed)
		}
		stop()
		w.tasks.Wait()
	})
}
