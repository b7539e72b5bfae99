package sdk

import "sync"

// runners are the goroutines that run the jobs of one type. They are reused, because growing the stack of a new goroutine for each
// job costs a twentieth of a payment's CPU. There are about as many as jobs have run at the same time.
type runners struct {
	idle    chan func() // unbuffered, so a send succeeds only if a runner is waiting
	stopped <-chan struct{}
	running *sync.WaitGroup
}

// run starts a job at once, also after the worker has been stopped.
func (r runners) run(job func()) {
	select {
	case r.idle <- job:
	default:
		r.running.Go(func() { r.serve(job) })
	}
}

func (r runners) serve(job func()) {
	for {
		job()
		select {
		case job = <-r.idle:
		case <-r.stopped:
			return
		}
	}
}
