package sdk

import (
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// Perform runs the handler of a job that the caller has activated, and reports the outcome to the engine before it returns. It is for a
// program that chooses the order of the jobs, such as a test on a fake clock, and needs no [Worker.Run].
func (w *Worker) Perform(ctx context.Context, job *gatewaypb.ActivatedJob) error {
	i := slices.IndexFunc(w.handlers, func(h Handler) bool { return h.jobType == job.Type && h.perform != nil })
	if i < 0 {
		return fmt.Errorf("sdk: the worker has no handler for the job type %q", job.Type)
	}
	s := &subscription{worker: w, handler: w.handlers[i], log: w.log, work: ctx}
	(&execution{subscription: s, job: job, log: w.log}).run()
	return nil
}
