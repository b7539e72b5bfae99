package sdk

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk/internal/delivery"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/internal/platform/retry"
)

// verdict is what is to be reported to the engine.
type verdict struct {
	kind      kind
	variables string        // done: the answer; rejected, notSent: of the error; JSON object or empty
	details   string        // rejected, notSent: more of error.variables, for an errorExpression; JSON object or empty
	code      string        // rejected, notSent
	message   string        // anything but done
	after     time.Duration // notSent
	marker    marker        // notSent
	asked     bool          // notSent: the pause was asked for, by the target or a limit
	free      bool          // notSent: costs no retry
	retries   *int32        // notSent: left, when the model says so
	behind    string        // notSent, pending: what the job calls, when that does not keep up
}

// outcome names it for metrics and logs.
func (v verdict) outcome() string {
	if v.kind == kindNotSent && v.marker.Unresolved {
		return kindUnknown.String()
	}
	return v.kind.String()
}

// describe adds an error's code and details.
func (v verdict) describe(code string, details any) verdict {
	text, err := object(details)
	if err != nil {
		return fatal(err)
	}
	v.code, v.details = code, text
	return v
}

// performer does one job.
type performer struct {
	untyped
	attempt
}

func (p performer) perform(ctx context.Context) verdict {
	job, mark, err := p.read(ctx)
	if err != nil {
		return p.unreadable(err)
	}
	mapping, err := mappingOf(job.Headers)
	if err != nil {
		return fatal(err)
	}
	mapping.only, mapping.newEnv = p.settings.mappedOnly, p.newEnv
	if p.places != nil {
		calls := p.calls(job.Variables)
		end, err := p.places.begin(ctx, calls)
		if err != nil {
			v := p.again(result[any]{err: err}, mark, mark.Unresolved)
			v.behind = calls
			return v
		}
		defer end()
	}
	ctx = delivery.Begin(trace.With(ctx, job.Trace))
	began := time.Now()
	job.announcement = &announcement{attempt: p.attempt, before: mark}
	v, cleared := p.outcome(ctx, job, mark)
	v = mapping.apply(v, p.job.Retries)
	v.marker.Cleared = cleared // also if the model turns a result into a retry
	if !job.Trace.Sampled {
		return v
	}
	trace.Record(ctx, trace.Span{
		Context: job.Trace, Name: job.Type, Kind: trace.Consumer, Start: began, End: time.Now(), Failed: v.kind == kindNotSent || v.kind == kindFatal,
		Attributes: map[string]string{
			"payhub.outcome": v.outcome(), "payhub.job_key": strconv.FormatInt(job.Key, 10), "payhub.element_id": job.ElementID,
			"payhub.process_instance_key": strconv.FormatInt(job.ProcessInstanceKey, 10), "payhub.attempt": strconv.Itoa(int(job.Attempt)),
		},
	})
	return v
}

// outcome does the job, or finds out first what became of it.
func (p performer) outcome(ctx context.Context, job Job[any], mark marker) (v verdict, cleared int) {
	if p.resolve != nil && (mark.Unresolved || p.askFirst != nil && p.askFirst(job.Variables)) {
		if o := p.clearUp(ctx, job); o.kind != kindNotSent {
			return p.judge(o, mark), mark.Cleared
		}
		// Surely nothing happened: it may be sent, with the same key.
	}
	o := p.call(ctx, p.do, job)
	if o.kind == kindNotSent || o.kind == kindRejected {
		job.announcement.withdraw(ctx)
	}
	if o.kind != kindUnknown {
		return p.judge(o, mark), job.announcement.cleared()
	}
	if p.resolve != nil {
		o = p.clearUp(ctx, job)
	}
	return p.judge(o, mark), mark.Cleared
}

// unreadable is what becomes of a job that cannot be read: the fault of its variables is the flow's business, a secret
// that is not there a person's, one that cannot be had now is waited for.
func (p performer) unreadable(err error) verdict {
	if invalid := (invalidInput{}); errors.As(err, &invalid) {
		text, err := object(map[string]any{"invalidInput": invalid.Problems})
		if err != nil {
			return fatal(err)
		}
		return verdict{kind: kindRejected, code: CodeInvalidInput, message: invalid.Error(), variables: text}
	}
	if IsBusy(err) {
		mark := p.readOwn([]byte(p.job.Variables)).Marker
		return p.again(result[any]{err: err}, mark, mark.Unresolved)
	}
	return fatal(err)
}

// call runs a function of the author. A panic says nothing about what was sent before it: with a resolver it is an
// unknown outcome, else a failure.
func (p performer) call(ctx context.Context, f untypedFunc, job Job[any]) (o result[any]) {
	defer func() {
		r := recover()
		if r == nil {
			return
		}
		p.log.Error("the handler panicked", "panic", fmt.Sprint(r), "stack", string(debug.Stack()))
		o = result[any]{kind: kindNotSent, err: fmt.Errorf("the handler panicked: %v", r)}
		if p.resolve != nil {
			o.kind = kindUnknown
		}
	}()
	return f(ctx, job)
}

// clearUp asks the resolver until it knows or patience ends. A question that a limit held back says nothing about what
// it asks for.
func (p performer) clearUp(ctx context.Context, job Job[any]) result[any] {
	pause := Backoff{Min: p.settings.backoff.Min / 8, Max: p.settings.backoff.Max, Factor: p.settings.backoff.Factor}
	for n := 1; ; n++ {
		o := p.call(ctx, p.resolve, job)
		if o.kind == kindNotSent && IsBusy(o.err) {
			o.kind = kindUnknown
			return o
		}
		if o.kind != kindUnknown || n >= p.settings.asks || !retry.Sleep(ctx, pause.After(n)) {
			return o
		}
	}
}

// judge turns the outcome into what is reported.
func (p performer) judge(o result[any], before marker) verdict {
	switch o.kind {
	case kindDone:
		return done(o.out)
	case kindRejected:
		if p.onRejected != nil {
			return done(p.onRejected(o.rejection))
		}
		text, err := object(o.rejection.Variables)
		if err != nil {
			return fatal(err)
		}
		return verdict{kind: kindRejected, message: o.rejection.Message, variables: text}.describe(o.rejection.Code, o.rejection.Details)
	case kindPending:
		v := done(o.out)
		if v.kind == kindDone {
			v.kind, v.message, v.after, v.behind = kindPending, o.err.Error(), o.after, o.behind
		}
		return v
	case kindNotSent:
		if failure := (*Failure)(nil); errors.As(o.err, &failure) {
			return p.again(o, before, false).describe(failure.Code, failure.Details)
		}
		return p.again(o, before, false)
	case kindUnknown:
		if p.onUnknown != nil {
			return done(p.onUnknown(o.err))
		}
		return p.again(o, before, true)
	}
	return fatal(o.Err())
}

// again gives the job back for a later attempt. Being busy is no failure: it is not counted and costs no retry.
func (p performer) again(o result[any], before marker, unresolved bool) verdict {
	if busy := (*Busy)(nil); o.after <= 0 && errors.As(o.err, &busy) {
		o.after = busy.After
	}
	v := verdict{kind: kindNotSent, message: o.err.Error(), after: o.after, asked: o.after > 0, free: IsBusy(o.err)}
	v.marker = marker{Failures: before.Failures, Unresolved: unresolved, Cleared: before.Cleared}
	if !v.free {
		v.marker.Failures++
	}
	if o.escalated {
		v.retries = new(int32)
	} else if v.after <= 0 {
		v.after = p.settings.backoff.After(max(v.marker.Failures, 1))
	}
	return v
}

func done(out any) verdict {
	text, err := object(out)
	if err != nil {
		return fatal(err)
	}
	return verdict{kind: kindDone, variables: text}
}

func fatal(err error) verdict { return verdict{kind: kindFatal, message: err.Error()} }

// object is v as the text of a JSON object; nil is none.
func object(v any) (string, error) {
	if v == nil {
		return "", nil
	}
	text, err := json.Marshal(v)
	if err != nil {
		return "", fmt.Errorf("the variables of type %T cannot be written as JSON: %w", v, err)
	}
	if text = bytes.TrimSpace(text); string(text) == "null" {
		return "", nil
	}
	if text[0] != '{' {
		return "", fmt.Errorf("variables must be a JSON object, and %T is not", v)
	}
	return string(text), nil
}
