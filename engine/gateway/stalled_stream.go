package gateway

import (
	"context"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"google.golang.org/grpc"
)

// stallTime is how long HTTP/2 flow control may block a send before the stream counts as stalled.
const stallTime = time.Second

// jobSender sends jobs to a worker. While a send is stalled, it yields the jobs that queue behind it, so that other workers get
// them before their leases end. Their credits are withheld until the worker reads again.
type jobSender struct {
	stream  grpc.ServerStreamingServer[gatewaypb.ActivatedJob]
	jobs    JobStream
	timer   *time.Timer
	resumed chan struct{}
	yielded chan int
}

func (s *Server) newJobSender(jobs JobStream, stream grpc.ServerStreamingServer[gatewaypb.ActivatedJob]) *jobSender {
	j := &jobSender{stream: stream, jobs: jobs, resumed: make(chan struct{}), yielded: make(chan int)}
	j.timer = time.AfterFunc(time.Hour, func() {
		ctx, cancel := context.WithCancel(context.Background())
		go func() {
			<-j.resumed
			cancel()
		}()
		n := 0
		for job, err := jobs.Recv(ctx); err == nil; job, err = jobs.Recv(ctx) {
			s.handBack(job.Key, job.Job)
			n++
		}
		j.yielded <- n
	})
	j.timer.Stop()
	return j
}

func (j *jobSender) send(job *gatewaypb.ActivatedJob) error {
	j.timer.Reset(stallTime)
	err := j.stream.Send(job)
	if !j.timer.Stop() {
		j.resumed <- struct{}{}
		if n := <-j.yielded; n > 0 && err == nil {
			j.jobs.Grant(n)
		}
	}
	return err
}
