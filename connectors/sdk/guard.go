package sdk

import "context"

// Guard returns a handler that calls check before each job, with the key of the job's process instance. After an error the job is given
// back as it came, so an unknown outcome of an earlier attempt is still resolved later. An error that is a [Busy] costs no retry.
func (h Handler) Guard(check func(ctx context.Context, processInstanceKey int64) error) Handler {
	perform := h.perform
	if perform == nil { // Run reports it
		return h
	}
	h.perform = func(ctx context.Context, a attempt) verdict {
		err := check(ctx, a.job.GetProcessInstanceKey())
		if err == nil {
			return perform(ctx, a)
		}
		p := performer{attempt: a}
		mark := p.readOwn([]byte(a.job.GetVariables())).Marker
		return p.again(result[any]{err: err}, mark, mark.Unresolved)
	}
	return h
}
