package observer

import (
	"context"
	"time"
)

// Job is what a call to an account system knows of the payment whose job makes it.
type Job struct {
	// Owner is the key of the journal.
	Owner      int64
	AcceptedAt time.Time
	Payment    *Payment
}

type jobKey struct{}

// WithJob returns a context that has a job's payment.
func WithJob(ctx context.Context, job Job) context.Context {
	return context.WithValue(ctx, jobKey{}, job)
}

// JobOf returns the job of a call. ok is false if it carries no payment's journal.
func JobOf(ctx context.Context) (job Job, ok bool) {
	job, ok = ctx.Value(jobKey{}).(Job)
	return job, ok
}
