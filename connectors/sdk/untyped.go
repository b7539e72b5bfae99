package sdk

import (
	"context"
	"reflect"
)

// untyped is a handler without its type parameters. Generic code is compiled again for each handler, so only the adapters in this file
// are generic. An input is a pointer to a value of inputType. Every function but do may be nil.
type untyped struct {
	inputType, outputType reflect.Type

	do, resolve untypedFunc
	key, calls  func(input any) string
	askFirst    func(input any) bool
	onRejected  func(Rejection) any
	onUnknown   func(error) any
}

type untypedFunc func(context.Context, Job[any]) result[any]

func untypedJob[In, Out any](f func(context.Context, Job[In]) MaybeUnknown[Out]) untypedFunc {
	return func(ctx context.Context, job Job[any]) result[any] {
		r := contentOf(f(ctx, Job[In]{JobInfo: job.JobInfo, Variables: *job.Variables.(*In)}))
		return result[any]{r.kind, r.out, r.rejection, r.err, r.after, r.escalated, r.behind}
	}
}

func untypedInput[In, Result any](f func(In) Result) func(any) Result {
	if f == nil {
		return nil
	}
	return func(input any) Result { return f(*input.(*In)) }
}

func untypedOutput[Cause, Out any](f func(Cause) Out) func(Cause) any {
	if f == nil {
		return nil
	}
	return func(cause Cause) any { return f(cause) }
}
