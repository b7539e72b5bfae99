package sdk

import "context"

// Delegate returns a handler with the type and the options of h that passes each job to the handler which acquire returns, and then calls
// release. That handler must read the same variables.
//
// It lets a program replace its handlers while the worker runs. Stopping the worker instead can cut off a job that is on its way, and
// the next delivery cannot tell whether that job was begun.
func (h Handler) Delegate(acquire func() (current Handler, release func())) Handler {
	if h.perform == nil { // Run reports it
		return h
	}
	h.perform = func(ctx context.Context, a attempt) verdict {
		current, release := acquire()
		defer release()
		return current.perform(ctx, a)
	}
	return h
}

// MaxJobs returns how many of the handler's jobs a worker runs at a time.
func (h Handler) MaxJobs() int { return h.settings.maxJobs }
