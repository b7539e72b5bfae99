package sdk

import (
	"log/slog"
	"time"

	"github.com/payhub/payhub/connectors/sdk/trace"
)

// Job is one piece of work, as the engine handed it out.
type Job[In any] struct {
	JobInfo
	Variables In // the variables named by the JSON tags of In
}

// JobInfo says where a job comes from.
type JobInfo struct {
	Key                int64 // changes with nothing, but is no idempotency key: use IdempotencyKey
	Type               string
	ProcessInstanceKey int64
	ElementInstanceKey int64
	ProcessID          string
	ProcessVersion     int32
	ElementID          string
	Headers            map[string]string // of the model's task
	Retries            int32             // left, this attempt included
	Attempt            int               // 1 for the first one; counts failures that this SDK reported, and stays 1 on Zeebe before 8.1
	Deadline           time.Time         // end of the lease by the engine's clock; the SDK extends it
	Tenant             string            // the engine's tenant, mostly <default>
	Institution        string            // whose payment the job is part of: the variable tenantId, which payhub's flows have; else empty

	// IdempotencyKey is the same for every attempt, worker and restart, and different for every other piece of
	// work, loop iterations included. It is what Key of the handler says, else made of process instance, element
	// instance and, in a multi-instance, the loop counter.
	IdempotencyKey string

	// Loop is the place in a multi-instance, from 1; 0 outside of one.
	Loop int64

	// Trace is where the job stands in its trace: below the variable or header traceparent, else in a trace made of
	// the process instance. The handler's context carries it too, for [trace.Transport].
	Trace trace.Context

	Log *slog.Logger // carries the fields above

	announcement *announcement
}
