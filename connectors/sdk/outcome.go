package sdk

import (
	"errors"
	"fmt"
	"time"
)

// Outcome is what a handler knows became of its job: [Done], [Rejected], [NotSent] or [Fatal]. It has no Unknown: a
// handler whose request may get lost on its way is made by [HandleResolving], which demands a resolver. The type is
// closed; nil is not valid.
type Outcome[Out any] interface {
	MaybeUnknown[Out]
	known()
}

// MaybeUnknown is an [Outcome], or [Unknown]. Every Outcome is assignable to it, never the other way round.
type MaybeUnknown[Out any] interface {
	// String names the kind: done, rejected, notSent, unknown or fatal.
	fmt.Stringer
	// Value is what Done was given; ok is false for every other outcome.
	Value() (out Out, ok bool)
	// Err says what is wrong with anything but Done. A rejection reads "code: message".
	Err() error

	content() result[Out]
}

// result is the content of every outcome, known or not.
type result[Out any] struct {
	kind      kind
	out       Out
	rejection Rejection
	err       error
	after     time.Duration // notSent: the pause asked for; 0 is the handler's back-off
	escalated bool          // notSent: it costs all retries
	behind    string        // pending: the target that does not keep up
}

// settled is a result that may pass for an Outcome.
type settled[Out any] struct{ result[Out] }

func (settled[Out]) known() {}

func (r result[Out]) content() result[Out] { return r }

type kind int

const (
	kindInvalid kind = iota
	kindDone
	kindRejected
	kindNotSent
	kindUnknown
	kindFatal
	kindPending
)

func (k kind) String() string {
	return [...]string{"invalid", "done", "rejected", "notSent", "unknown", "fatal", "pending"}[k]
}

// Rejection is a definite no, for business reasons: nothing happened and a repeat would get the same answer.
type Rejection struct {
	Code      string // of the BPMN error
	Message   string // for a person; no personal data
	Variables any    // a JSON object, or nil; set where the error is caught
	Details   any    // a JSON object, or nil; only an errorExpression reads it, in error.variables
}

// Failure is an error for [NotSent] that a task's errorExpression can examine.
type Failure struct {
	Code    string // error.code
	Details any    // error.variables: a JSON object, or nil
	Cause   error  // error.message
}

// Error returns the message of the cause.
func (f *Failure) Error() string { return orNil(f.Cause).Error() }

// Unwrap returns the cause.
func (f *Failure) Unwrap() error { return f.Cause }

// Busy is why something was not sent although nothing failed: a limit of ours, or of the target (429). A job that is
// [NotSent] for it waits without losing a retry.
type Busy struct {
	After time.Duration // when it is worth trying again; 0 is the handler's back-off
	Cause error
}

// Error says how long to wait, and why.
func (b *Busy) Error() string { return fmt.Sprintf("busy, again in %s: %v", b.After, b.Cause) }

// Unwrap gives the cause.
func (b *Busy) Unwrap() error { return b.Cause }

// Done says that the work is done, once; out becomes variables of the process.
func Done[Out any](out Out) Outcome[Out] {
	return settled[Out]{result[Out]{kind: kindDone, out: out}}
}

// Rejected says that the work was refused for a business reason. It becomes a BPMN error, or, with OnRejected, an
// ordinary answer.
func Rejected[Out any](code, message string) Outcome[Out] {
	return RejectedWith[Out](Rejection{Code: code, Message: message})
}

// RejectedWith is Rejected with variables.
func RejectedWith[Out any](r Rejection) Outcome[Out] {
	return settled[Out]{result[Out]{kind: kindRejected, rejection: r}}
}

// NotSent says that surely nothing happened (never sent, refused for now) and that the same may be tried again with
// the same key after the handler's back-off, or the time that a [Busy] names. Each time costs one retry of the job,
// except for Busy; without any left there is an incident.
func NotSent[Out any](err error) Outcome[Out] { return NotSentFor[Out](err, 0) }

// NotSentFor is NotSent with the pause before the next attempt, as a target asks for it in Retry-After; 0 is the
// handler's back-off.
func NotSentFor[Out any](err error, after time.Duration) Outcome[Out] {
	return settled[Out]{result[Out]{kind: kindNotSent, err: orNil(err), after: after}}
}

// Escalated is NotSent with an incident at once. Unlike after Fatal, the delivery that follows the incident counts as a later attempt.
func Escalated[Out any](err error) Outcome[Out] {
	return settled[Out]{result[Out]{kind: kindNotSent, err: orNil(err), escalated: true}}
}

// Retryable is NotSentFor under its older name.
func Retryable[Out any](err error, after time.Duration) Outcome[Out] {
	return NotSentFor[Out](err, after)
}

// Unknown says that the request may have been carried out. The SDK then asks the resolver; it never calls the handler
// again before the resolver has said that nothing happened.
func Unknown[Out any](err error) MaybeUnknown[Out] {
	return result[Out]{kind: kindUnknown, err: orNil(err)}
}

// Pending says that the work has begun and is not finished. The job is delivered again after the pause, at once if that is 0, and
// loses no retry. out becomes local variables of the task, and message is shown with the job.
func Pending[Out any](out Out, after time.Duration, message string) Outcome[Out] {
	return settled[Out]{result[Out]{kind: kindPending, out: out, after: after, err: errors.New(message)}}
}

// Queued is [Pending] for a job that waits because its target is overloaded. For as long as the job is away, the gateway sheds new
// instances that name the target in [Once.Calls].
func Queued[Out any](out Out, after time.Duration, message, target string) Outcome[Out] {
	return settled[Out]{result[Out]{kind: kindPending, out: out, after: after, err: errors.New(message), behind: target}}
}

// Fatal says that trying again is pointless and a person has to look: an incident at once.
func Fatal[Out any](err error) Outcome[Out] {
	return settled[Out]{result[Out]{kind: kindFatal, err: orNil(err)}}
}

// String names the kind.
func (r result[Out]) String() string { return r.kind.String() }

// Value is what Done was given.
func (r result[Out]) Value() (out Out, ok bool) { return r.out, r.kind == kindDone }

// Err says what is wrong.
func (r result[Out]) Err() error {
	switch r.kind {
	case kindDone:
		return nil
	case kindRejected:
		return fmt.Errorf("%s: %s", r.rejection.Code, r.rejection.Message)
	case kindInvalid:
		return errors.New("the handler returned no outcome; return Done, Rejected, NotSent, Unknown or Fatal")
	}
	return r.err
}

// contentOf is what an outcome says; that of nil is invalid.
func contentOf[Out any](o MaybeUnknown[Out]) result[Out] {
	if o == nil {
		return result[Out]{}
	}
	return o.content()
}

// IsBusy says whether an error is a *[Busy], or wraps one.
func IsBusy(err error) bool {
	var busy *Busy
	return errors.As(err, &busy)
}

func orNil(err error) error {
	if err == nil {
		return errors.New("no error given")
	}
	return err
}
