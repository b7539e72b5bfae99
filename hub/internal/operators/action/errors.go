package action

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/transient"
)

// Code classifies a rejection.
type Code int

// The codes.
const (
	CodeInvalid       Code = iota + 1 // the request is malformed
	CodeForbidden                     // the caller lacks a permission
	CodeNotFound                      // what it names does not exist
	CodeConflict                      // the present state does not allow it
	CodeUnprocessable                 // it exceeds a limit
	CodeUnsupported                   // this node cannot do it
	CodeUnavailable                   // it may succeed later
)

// Error is the rejection of a request, with a hint at what to do instead.
type Error struct {
	Code          Code
	Message, Hint string
	// Fact is empty unless the rejection has a more specific code than that of its class.
	Fact contract.Fact
}

// Coded gives the rejection a specific code. The console has its cause and its next step, as fact.CODE and fact.CODE.next.
func (e *Error) Coded(code string) *Error { return e.With(contract.Fact{Code: code}) }

// With is [Error.Coded] for a code with fields.
func (e *Error) With(fact contract.Fact) *Error {
	e.Fact = fact
	return e
}

// Error returns the message.
func (e *Error) Error() string { return e.Message }

func reject(code Code, hint, format string, args ...any) *Error {
	return &Error{Code: code, Message: fmt.Sprintf(format, args...), Hint: hint}
}

// Invalid returns an error with [CodeInvalid].
func Invalid(format string, args ...any) *Error {
	return Incomplete("see docs/guides/operate/work.md", format, args...)
}

// Incomplete returns an error with [CodeInvalid] and a hint of its own.
func Incomplete(hint, format string, args ...any) *Error {
	return reject(CodeInvalid, hint, format, args...)
}

// Forbidden returns an error with [CodeForbidden].
func Forbidden(hint, format string, args ...any) *Error {
	return reject(CodeForbidden, hint, format, args...)
}

// NotFound returns an error with [CodeNotFound].
func NotFound(hint, format string, args ...any) *Error {
	return reject(CodeNotFound, hint, format, args...)
}

// Conflict returns an error with [CodeConflict].
func Conflict(hint, format string, args ...any) *Error {
	return reject(CodeConflict, hint, format, args...)
}

// Unprocessable returns an error with [CodeUnprocessable].
func Unprocessable(hint, format string, args ...any) *Error {
	return reject(CodeUnprocessable, hint, format, args...)
}

// Unsupported returns an error with [CodeUnsupported].
func Unsupported(hint, format string, args ...any) *Error {
	return reject(CodeUnsupported, hint, format, args...)
}

// Unavailable returns an error with [CodeUnavailable].
func Unavailable(hint, format string, args ...any) *Error {
	return reject(CodeUnavailable, hint, format, args...)
}

// Retry makes an error of a kind's Run transient, so that the job is repeated.
func Retry(err error) error { return status.Error(codes.Unavailable, err.Error()) }

// IsGone reports whether the engine does not know, or no longer knows, what a call has named.
func IsGone(err error) bool {
	return status.Code(err) == codes.NotFound || errors.Is(err, sdk.ErrNotFound)
}

// IsTransient reports whether the same call may succeed later.
func IsTransient(err error) bool {
	wasInterrupted := status.Code(err) == codes.Canceled || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
	return transient.Is(err) || wasInterrupted
}

// MustWait reports whether an action cannot run yet, although nothing has failed.
func MustWait(err error) bool {
	var busy *sdk.Busy
	return errors.As(err, &busy)
}
