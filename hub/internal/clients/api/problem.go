package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/platform/rejection"
)

// Problem is the error body of every endpoint, in the form of Payment Hub EE's PhErrorDTO.
type Problem struct {
	Category    string      `json:"errorCategory"` // Validation, BusinessRule, Interop or System
	Code        string      `json:"errorCode"`
	Description string      `json:"errorDescription"`
	Developer   string      `json:"developerMessage"`
	User        string      `json:"defaultUserMessage"`
	Parameters  []KeyValue  `json:"errorParameters,omitempty"`
	Errors      []Violation `json:"errors,omitempty"`
	// Information is the bulk processor's own error, for the callers that read it.
	Information string `json:"errorInformation,omitempty"`

	status     int
	retryAfter time.Duration
	cause      error // for the log only
}

// Error says what is wrong.
func (p *Problem) Error() string { return p.Description }

// Unwrap gives the cause.
func (p *Problem) Unwrap() error { return p.cause }

// KeyValue is a named value.
type KeyValue struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}

// Violation is one of several mistakes in a request.
type Violation struct {
	Category    string `json:"errorCategory"`
	Code        string `json:"errorCode"`
	Description string `json:"errorDescription"`
}

// problem is an answer with one of the codes of the table.
func problem(status int, code, description string) *Problem {
	return &Problem{
		Category: categories[code], Code: code, Description: description, Developer: description,
		User: userText(status), status: status,
	}
}

// at names the field that a problem is about.
func (p *Problem) at(field string) *Problem {
	p.Parameters = []KeyValue{{"field", field}}
	return p
}

// describe leaves out the descriptions, which may quote the request.
func (p *Problem) describe(note *rejection.Rejection) {
	var fields []string
	for _, parameter := range p.Parameters {
		if parameter.Key == "field" {
			fields = append(fields, parameter.Value)
		}
	}
	note.Code, note.Field = p.Code, strings.Join(fields, ", ")
}

func userText(status int) string {
	switch {
	case status == http.StatusTooManyRequests || status >= 500 && status != http.StatusNotImplemented:
		return "The service is unavailable. Please try again."
	case status == http.StatusForbidden:
		return "This is not allowed."
	}
	return "The request is invalid."
}

func internal(description string) *Problem {
	return problem(http.StatusInternalServerError, codeInternal, description)
}

// maxViolations bounds the list in a problem.
const maxViolations = 100

// violations collects the mistakes of a request, all of them, so that a caller mends them at once.
type violations []violation

type violation struct {
	Violation
	field string
}

// add notes a mistake of a field, named as in the request's JSON or as a header.
func (v *violations) add(code, field, format string, args ...any) {
	*v = append(*v, violation{Violation{categories[code], code, field + " " + fmt.Sprintf(format, args...)}, field})
}

// problem is the answer to a request with mistakes, nil without any. The first one by rank gives the code.
func (v violations) problem() *Problem {
	if len(v) == 0 {
		return nil
	}
	v = slices.Clone(v)
	slices.SortStableFunc(v, func(a, b violation) int { return rank(a.Code) - rank(b.Code) })
	p := problem(http.StatusBadRequest, v[0].Code, v[0].Description)
	for _, x := range v[:min(len(v), maxViolations)] {
		p.Parameters = append(p.Parameters, KeyValue{"field", x.field})
		p.Errors = append(p.Errors, x.Violation)
	}
	return p
}

// engineProblem says what an error of the engine means to a caller: above all whether to try again. After every
// problem of category System the same request may be repeated with the same key.
func engineProblem(ctx context.Context, err error, flow string) *Problem {
	again := "; repeat the same request with the same " + headerCorrelation
	var p *Problem
	var down *intake.UnavailableError
	switch code := status.Code(err); {
	case errors.As(err, &p):
		return p
	case errors.As(err, &down):
		p = problem(http.StatusServiceUnavailable, codeUnreachable, down.Error()+"; nothing was started"+again)
		p.retryAfter = 5 * time.Second
	case code == codes.ResourceExhausted:
		p = problem(http.StatusTooManyRequests, codeDenied, "backpressure: the engine is overloaded, or its disk is full, or a tenant's systems do not keep up; see payhub's log for the cause"+again)
		p.retryAfter = time.Second
	case code == codes.Unavailable || code == codes.Aborted:
		p = problem(http.StatusServiceUnavailable, codeUnreachable, "the engine cannot be reached"+again)
		p.retryAfter = time.Second
	case code == codes.DeadlineExceeded || ctx.Err() != nil:
		p = problem(http.StatusGatewayTimeout, codeTimeOut, "the engine did not respond in time; the payment may have been accepted"+again)
	case code == codes.NotFound:
		reason := fmt.Sprintf("the flow %q is not deployed", flow)
		if binding := (*hooks.BindingError)(nil); errors.As(err, &binding) {
			reason = binding.Reason
		}
		p = problem(http.StatusServiceUnavailable, codeUnreachable, reason+"; nothing was started (correct that, then repeat the request)")
	default:
		p = internal("the engine rejected the hub's command; nothing is known to have started" + again)
	}
	p.cause = err
	return p
}
