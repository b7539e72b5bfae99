package kit

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/payhub/payhub/internal/platform/failure"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// The exit codes.
const (
	ExitFailed      = 1
	ExitUsage       = 2
	ExitUnreachable = 3
)

// Failure is the error of a command: what failed, why, a hint for the user, and the exit code.
type Failure struct {
	What, Why, Hint string
	Code            int
	HTTPStatus      int // of the response that the failure reports, or 0
}

// Error prints `what: why (what to do)`.
func (f *Failure) Error() string {
	text := f.Why
	if f.What != "" {
		text = f.What + ": " + f.Why
	}
	if f.Hint != "" {
		text += " (" + f.Hint + ")"
	}
	return text
}

// Usage returns the Failure of an invalid command line (exit code 2).
func Usage(what, why, cure string) error { return &Failure{what, why, cure, ExitUsage, 0} }

// Failed returns the Failure of an operation that was attempted (exit code 1).
func Failed(what, why, cure string) error { return &Failure{what, why, cure, ExitFailed, 0} }

// Unreachable returns the Failure of a call that got no response (exit code 3).
func Unreachable(what, why, cure string) error { return &Failure{what, why, cure, ExitUnreachable, 0} }

// NotAvailable returns the Failure of a feature that this version lacks.
func NotAvailable(what, why string) error {
	return Failed(what, "not available in this version: "+why, "")
}

// AsFailure converts any error to a Failure. Cobra's own errors are usage errors.
func AsFailure(err error) *Failure {
	var f *Failure
	if errors.As(err, &f) {
		return f
	}
	if failure.IsUsage(err) {
		return &Failure{Why: err.Error(), Code: ExitUsage}
	}
	if text := err.Error(); strings.HasPrefix(text, "unknown command") {
		return &Failure{Why: text, Hint: "see payhub --help", Code: ExitUsage}
	}
	return &Failure{Why: err.Error(), Code: ExitFailed}
}

// ofGateway turns the error of a gRPC call into a failure.
func (a *App) ofGateway(what string, err error) error {
	var already *Failure
	if errors.As(err, &already) {
		return already
	}
	s, ok := status.FromError(err)
	if !ok {
		return Failed(what, err.Error(), "")
	}
	switch s.Code() {
	case codes.Unavailable:
		return Unreachable(what, fmt.Sprintf("the gateway at %s is not reachable: %s", a.Address, s.Message()),
			a.Files.Hint(s.Message(), "start payhub, or name its gateway with --address"))
	case codes.DeadlineExceeded:
		return Unreachable(what, fmt.Sprintf("the gateway at %s did not respond in time", a.Address),
			"check payhub's log and /health/ready, then try again")
	case codes.Unimplemented:
		return NotAvailable(what, s.Message())
	case codes.ResourceExhausted:
		return Failed(what, s.Message(), "try again later")
	}
	return Failed(what, s.Message(), "")
}

// ofHTTP turns the error of an HTTP call that got no answer into a failure.
func (a *App) ofHTTP(what string, err error) error {
	var network *net.OpError
	if errors.As(err, &network) || strings.Contains(err.Error(), "tls: ") || errors.Is(err, context.DeadlineExceeded) {
		return Unreachable(what, fmt.Sprintf("the HTTP API at %s is not reachable: %s", a.HTTPAddress, Innermost(err)),
			a.Files.Hint(err.Error(), "start payhub, or name its HTTP address with --http-address"))
	}
	return Failed(what, err.Error(), "")
}

// Innermost strips the wrapping from an error, for a shorter message.
var Innermost = failure.Innermost

// HasStatus reports whether an error is a response with the given HTTP status.
func HasStatus(err error, status int) bool { return err != nil && AsFailure(err).HTTPStatus == status }
