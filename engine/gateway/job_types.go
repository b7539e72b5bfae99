package gateway

import (
	"context"
	"strings"

	"github.com/payhub/payhub/engine/record"
)

type jobTypesKey struct{}

// WithJobTypes limits the job commands of a call to some job types, where a trailing * makes a prefix. A job of another type is
// reported as not found. Without patterns there is no limit. The first pattern that matches decides, and a leading ! denies.
// SetVariables then reaches only the task of such a job.
func WithJobTypes(ctx context.Context, patterns []string) context.Context {
	if len(patterns) == 0 {
		return ctx
	}
	return context.WithValue(ctx, jobTypesKey{}, strings.Join(patterns, "\n"))
}

// limitJobTypes puts the limit into a job command, because only the partition knows the type of a key.
func limitJobTypes(ctx context.Context, command record.Record) {
	if job, ok := command.Value.(*record.Job); ok {
		job.Type, _ = ctx.Value(jobTypesKey{}).(string)
	}
}
