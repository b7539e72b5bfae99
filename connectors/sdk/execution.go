package sdk

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/platform/retry"
)

// execution is one delivery of a job, from the handler's start to the engine's acknowledgement.
type execution struct {
	*subscription
	job *gatewaypb.ActivatedJob
	log *slog.Logger
}

func (e *execution) run() {
	began := time.Now()
	e.worker.observer.JobStarted(e.job.Type)
	ctx, cancel := context.WithTimeout(trace.Recording(e.work, e.worker.record), e.handler.settings.timeout)
	stop := e.keepLease(ctx)
	v := e.handler.perform(ctx, attempt{
		job: e.job, gateway: e.worker.client.gateway, engine: e.worker.client.engine, log: e.log, settings: e.handler.settings,
		secrets: e.worker.secrets, seen: e.worker.seen, places: e.places, newEnv: e.worker.newEnv,
	})
	stop()
	cancel()
	v.message, v.variables = e.worker.seen.Redact(v.message), e.worker.seen.Redact(v.variables)
	v.message = strings.ToValidUTF8(v.message, "\uFFFD")
	err := e.report(v)
	if unreportable(err) {
		v = e.failureToReport(v, err)
		err = e.report(v)
	}
	e.worker.observer.JobEnded(e.job.Type, v.outcome(), time.Since(began), err)
	switch {
	case err != nil:
		e.log.Warn("the outcome could not be reported; the job is redelivered after its lease if it still exists", "outcome", v.outcome(), "error", err)
	case v.kind == kindDone:
		e.log.Debug("job done", "took", time.Since(began))
	case v.kind == kindPending:
		e.log.Debug("job pending", "message", v.message, "after", v.after)
	case v.kind == kindRejected: // an ordinary outcome of the business
		e.log.Info("job not done", "outcome", v.outcome(), "code", v.code, "message", v.message, "took", time.Since(began))
	case v.behind != "":
		e.trouble(ctx, "jobs are returned to the engine, because their target is too slow", errors.New(v.message), lasting)
	default:
		e.log.Warn("job not done", "outcome", v.outcome(), "code", v.code, "message", v.message, "took", time.Since(began))
	}
}

// keepLease extends the job's lease at half time while the handler runs and ctx lives. The returned function ends
// it and returns when it has ended.
func (e *execution) keepLease(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	var timer *time.Timer
	lease := e.handler.settings.lease
	wg.Add(1)
	timer = time.AfterFunc(lease/2, func() { // most jobs end before: no goroutine for them
		defer wg.Done()
		for ctx.Err() == nil {
			if code := status.Code(e.extend(ctx, lease)); code != codes.OK && !transient(code) && code != codes.Canceled {
				e.log.Warn("the lease cannot be extended", "status", code)
				return
			}
			retry.Sleep(ctx, lease/2)
		}
	})
	return func() {
		cancel()
		if timer.Stop() {
			wg.Done()
		}
		wg.Wait()
	}
}

func (e *execution) extend(ctx context.Context, lease time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, lease/2)
	defer cancel()
	_, err := e.worker.client.gateway.UpdateJobTimeout(ctx, &gatewaypb.UpdateJobTimeoutRequest{
		JobKey: e.job.Key, Timeout: lease.Milliseconds(),
	})
	return err
}

// report tells the engine, again and again for up to one lease while it cannot be reached: an outcome that is lost
// means that the handler runs again. It outlives the end of the handlers' context.
func (e *execution) report(v verdict) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(e.work), e.handler.settings.lease)
	defer cancel()
	for n := 1; ; n++ {
		err := e.send(ctx, v)
		if err == nil || !transient(status.Code(err)) || unreportable(err) || ctx.Err() != nil || !retry.Sleep(ctx, e.worker.reconnect.After(n)) {
			return err
		}
	}
}

func (e *execution) send(ctx context.Context, v verdict) error {
	gateway := e.worker.client.gateway
	if v.behind != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, behindKey, v.behind)
	}
	switch v.kind {
	case kindDone:
		_, err := gateway.CompleteJob(ctx, &gatewaypb.CompleteJobRequest{JobKey: e.job.Key, Variables: v.variables})
		return err
	case kindRejected:
		_, err := gateway.ThrowError(ctx, &gatewaypb.ThrowErrorRequest{
			JobKey: e.job.Key, ErrorCode: v.code, ErrorMessage: v.message, Variables: v.variables,
		})
		return err
	case kindPending:
		_, err := gateway.FailJob(ctx, &gatewaypb.FailJobRequest{
			JobKey: e.job.Key, Retries: max(e.job.Retries, 1), ErrorMessage: v.message, RetryBackOff: backoffMillis(v.after), Variables: v.variables,
		})
		return err
	case kindNotSent:
		variables := map[string]any{}
		if v.variables != "" { // those of a jobError
			if err := json.Unmarshal([]byte(v.variables), &variables); err != nil {
				return err
			}
		}
		variables[markerVariable] = v.marker
		local, err := json.Marshal(variables)
		if err != nil {
			return err
		}
		// Some gateways (Zeebe before 8.1, its test kit) drop the variables of FailJob. To miscount attempts is
		// nothing, to forget that an outcome is unknown is: it is set first, by a call that all of them know.
		if v.marker.Unresolved {
			if _, err := gateway.SetVariables(ctx, &gatewaypb.SetVariablesRequest{
				ElementInstanceKey: e.job.ElementInstanceKey, Variables: string(local), Local: true,
			}); err != nil {
				return err
			}
		}
		retries := e.job.Retries
		switch {
		case v.retries != nil:
			retries = *v.retries
		case !v.free:
			retries = max(retries-1, 0)
		}
		_, err = gateway.FailJob(ctx, &gatewaypb.FailJobRequest{
			JobKey: e.job.Key, Retries: retries, ErrorMessage: v.message,
			RetryBackOff: backoffMillis(v.after), Variables: string(local),
		})
		return err
	}
	_, err := gateway.FailJob(ctx, &gatewaypb.FailJobRequest{JobKey: e.job.Key, Retries: 0, ErrorMessage: v.message})
	return err
}

// transient says whether the same command may succeed later.
func transient(c codes.Code) bool {
	return c == codes.Unavailable || c == codes.ResourceExhausted || c == codes.DeadlineExceeded || c == codes.Aborted
}

// backoffMillis rounds up. A job that waits for a deadline would otherwise spin through the last millisecond.
func backoffMillis(after time.Duration) int64 {
	if after%time.Millisecond > 0 {
		return after.Milliseconds() + 1
	}
	return after.Milliseconds()
}
