package callback

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Watch follows one payment.
type Watch interface {
	// Status reads the payment, or returns sdk.ErrNotFound.
	Status(ctx context.Context) (Status, error)
	// Wait returns once the last status may have changed, or after atMost. It reports false at once if it cannot wait for a change.
	Wait(ctx context.Context, atMost time.Duration) (bool, error)
}

// Watches starts to follow a payment, by its idempotency key.
type Watches func(sdk.OnceKey) Watch

const (
	// maxWatched bounds the jobs that wait at one node. The timer of the flow repeats the checks of any others.
	maxWatched = 2048
	// watchTime is how long one delivery of a job waits. It is below the timeout of a handler.
	watchTime = 4 * time.Minute
	// longestWait is the engine's bound on one call.
	longestWait = time.Minute
)

// awaiter keeps the job of a check open until its payment has news.
type awaiter struct {
	watches  Watches
	now      func() time.Time
	stopping context.Context
	slots    chan struct{}
}

// Await is [Check] with jobs that wait for the change, so that the flow does not poll. They go back to the engine when stopping ends.
func Await(stopping context.Context, engine Engine, watches Watches, now func() time.Time) sdk.Handler {
	a := awaiter{watches: watches, now: now, stopping: stopping, slots: make(chan struct{}, maxWatched)}
	return checkHandler(engine, a.await).With(sdk.MaxJobs(maxWatched + maxChecks))
}

func (a awaiter) await(ctx context.Context, q contract.CallbackQuestion, last Event) sdk.Outcome[checked] {
	mayWait := true
	select {
	case a.slots <- struct{}{}:
		defer func() { <-a.slots }()
	default:
		mayWait = false
	}
	waiting, cancel := context.WithTimeout(ctx, watchTime)
	defer cancel()
	defer context.AfterFunc(a.stopping, cancel)()
	watch := a.watches(sdk.OnceKey{Tenant: q.Tenant, API: q.API, Key: q.Key})
	for {
		status, err := watch.Status(ctx)
		now := a.now()
		outcome := outcomeOf(q.Key, last, status, err, now)
		if found, ok := outcome.Value(); !ok || found.Result.Tell || found.Result.Final || !mayWait {
			return outcome
		}
		atMost := longestWait
		if untilDoubt := status.Since.Add(doubtAfter).Sub(now); status.State == contract.InDoubt && untilDoubt > 0 {
			atMost = min(atMost, untilDoubt+time.Millisecond)
		}
		switch waited, err := watch.Wait(waiting, atMost); {
		case err != nil: // a stop or a change of leader must not cost a retry
			return sdk.Pending(checked{}, 200*time.Millisecond, "the payment has not changed yet")
		case !waited:
			return outcome
		}
	}
}
