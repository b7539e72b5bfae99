package rest

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/platform/rejection"
)

// Code identifies a kind of error. Each code has one HTTP status.
type Code string

// The codes. openapi.yaml lists the same ones, and docs/reference/errors.md is generated from their comments.
const (
	InvalidRequest       Code = "invalid_request"        // A field, header or query parameter is invalid or unknown. `errors` lists them.
	InvalidSignature     Code = "invalid_signature"      // The tenant requires signed requests, and the signature is missing or wrong.
	Unauthorized         Code = "unauthorized"           // The credential is missing or invalid.
	Forbidden            Code = "forbidden"              // The credential may not do this, for example pay from that account.
	NotFound             Code = "not_found"              // The object does not exist, or the credential may not see it.
	MethodNotAllowed     Code = "method_not_allowed"     // The route has no such method.
	KeyReused            Code = "idempotency_key_reused" // The `Idempotency-Key` was used before for a different request.
	InvalidState         Code = "invalid_state"          // The state does not allow this, as when you cancel a COMMITTED payment.
	NotRefundable        Code = "not_refundable"         // The refund breaks a rule of refunds, which `detail` names.
	CursorExpired        Code = "cursor_expired"         // Events after the feed's cursor are gone.
	TooLarge             Code = "too_large"              // The request exceeds a limit.
	UnsupportedMediaType Code = "unsupported_media_type" // The route does not accept this `Content-Type`.
	NotSupported         Code = "not_supported"          // The hub's configuration or flows must change first.
	TooManyRequests      Code = "too_many_requests"      // A rate limit applies, or the hub is overloaded.
	Internal             Code = "internal_error"         // The hub has failed.
	Unavailable          Code = "service_unavailable"    // The hub, or a system that it needs, is unavailable.
)

// statuses has a 5xx only where repeating the request can help.
var statuses = map[Code]int{
	InvalidRequest:       http.StatusBadRequest,
	InvalidSignature:     http.StatusBadRequest,
	Unauthorized:         http.StatusUnauthorized,
	Forbidden:            http.StatusForbidden,
	NotFound:             http.StatusNotFound,
	MethodNotAllowed:     http.StatusMethodNotAllowed,
	KeyReused:            http.StatusConflict,
	InvalidState:         http.StatusConflict,
	NotRefundable:        http.StatusConflict,
	CursorExpired:        http.StatusGone,
	TooLarge:             http.StatusRequestEntityTooLarge,
	UnsupportedMediaType: http.StatusUnsupportedMediaType,
	NotSupported:         http.StatusUnprocessableEntity,
	TooManyRequests:      http.StatusTooManyRequests,
	Internal:             http.StatusInternalServerError,
	Unavailable:          http.StatusServiceUnavailable,
}

// Problem is an error response as RFC 9457 defines it.
type Problem struct {
	Type   string       `json:"type"`
	Title  string       `json:"title"`
	Status int          `json:"status"`
	Code   Code         `json:"code"`
	Detail string       `json:"detail"`
	Errors []FieldError `json:"errors,omitempty"`

	RetryAfter time.Duration `json:"-"`
	// Cause is only logged.
	Cause error `json:"-"`
}

// FieldError is a validation error of one field, header or query parameter.
type FieldError struct {
	Field  string `json:"field"`
	Detail string `json:"detail"`
}

// Error implements error.
func (p *Problem) Error() string { return p.Detail }

// describe leaves out the details, which may quote the request.
func (p *Problem) describe(note *rejection.Rejection) {
	var fields []string
	for _, e := range p.Errors {
		fields = append(fields, e.Field)
	}
	note.Code, note.Field = string(p.Code), strings.Join(fields, ", ")
}

// Errorf returns a problem with the status of its code.
func Errorf(code Code, format string, args ...any) *Problem {
	status := statuses[code]
	return &Problem{Type: "about:blank", Title: http.StatusText(status), Status: status, Code: code, Detail: fmt.Sprintf(format, args...)}
}

// Invalid returns the problem of one field. The text continues a sentence that begins with the field's name.
func Invalid(field, format string, args ...any) *Problem {
	return InvalidFields([]FieldError{{Field: field, Detail: field + " " + fmt.Sprintf(format, args...)}})
}

const maxFieldErrors = 100

// InvalidFields returns the problem of one or more fields.
func InvalidFields(all []FieldError) *Problem {
	p := Errorf(InvalidRequest, "%s", all[0].Detail)
	switch {
	case len(all) >= maxFieldErrors:
		p.Detail += fmt.Sprintf(" (and at least %d more)", len(all)-1)
	case len(all) > 1:
		p.Detail += fmt.Sprintf(" (and %d more)", len(all)-1)
	}
	p.Errors = all[:min(len(all), maxFieldErrors)]
	return p
}
