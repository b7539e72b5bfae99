package backoffice

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

// Problem is the body of an answer that is no success: what is wrong, and what to do.
type Problem struct {
	What string `json:"error"`
	Cure string `json:"cure"`
	// Fact says the same as a code and fields. Without a more specific one, its code is that of the status.
	Fact contract.Fact `json:"fact,omitzero"`

	status int
	cause  error // for the log only
}

// Error says what is wrong.
func (p *Problem) Error() string { return p.What }

// Status is the HTTP status that it is answered with.
func (p *Problem) Status() int { return p.status }

// Unwrap gives the cause.
func (p *Problem) Unwrap() error { return p.cause }

// refuse makes a problem.
func refuse(status int, cure, format string, args ...any) *Problem {
	return &Problem{What: fmt.Sprintf(format, args...), Cure: cure, Fact: factOfStatus(status), status: status}
}

func factOfStatus(status int) contract.Fact {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return contract.Fact{Code: "forbidden"}
	case http.StatusNotFound, http.StatusGone:
		return contract.Fact{Code: "not-found"}
	case http.StatusConflict:
		return contract.Fact{Code: "conflict"}
	case http.StatusNotImplemented:
		return contract.Fact{Code: "unsupported"}
	case http.StatusServiceUnavailable, http.StatusTooManyRequests:
		return contract.Fact{Code: "unavailable"}
	case http.StatusInternalServerError:
		return contract.Fact{Code: "internal"}
	}
	return contract.Fact{Code: "invalid"}
}

// with gives a problem a specific fact, unless that is empty.
func (p *Problem) with(fact contract.Fact) *Problem {
	p.Fact = cmp.Or(fact, p.Fact)
	return p
}

// seeSurface is the cure for a request that is wrong in itself.
const seeSurface = "see docs/guides/operate/work.md"

// wrong is a request that is wrong in itself.
func wrong(format string, args ...any) *Problem {
	return refuse(http.StatusBadRequest, seeSurface, format, args...)
}

// accepted is an answer with status 202: it is in the log, and not done yet.
type accepted struct{ body any }

// serve makes a handler of an endpoint: who may, the time it may take, its answer as JSON, and a 500 in the place of a panic.
func (a *API) serve(rt route, needs Permission) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), a.timeout)
		defer cancel()
		r = r.WithContext(ctx)
		entered, err := a.enter(r, needs)
		var body any
		if err == nil {
			body, err = a.guarded(rt, entered)
		}
		a.answer(w, r, body, err)
	})
}

// guarded runs an endpoint; a panic is our mistake and not the end of the connection.
func (a *API) guarded(rt route, r *request) (body any, err error) {
	defer func() {
		if p := recover(); p != nil {
			a.log.Error("an endpoint panicked", "endpoint", r.Pattern, "panic", p, "stack", string(debug.Stack()))
			err = refuse(http.StatusInternalServerError, "see payhub's log and report the bug", "internal error")
		}
	}()
	return rt.endpoint(r)
}

// answer writes a body, or what an error means to the caller. Secrets stay inside: nobody needs a PIN to mend a payment.
func (a *API) answer(w http.ResponseWriter, r *http.Request, body any, err error) {
	code := http.StatusOK
	if later, ok := body.(accepted); ok {
		code, body = http.StatusAccepted, later.body
	}
	if d, ok := body.(document); ok && err == nil {
		if isCSVExport(r) && r.URL.Query().Get(bomParameter) == "true" {
			d = withByteOrderMark(d)
		}
		if err := d.send(w); err != nil {
			a.log.Warn("a download was aborted", "endpoint", r.Pattern, "error", err)
			panic(http.ErrAbortHandler)
		}
		return
	}
	if invalid, ok := body.(invalidFile); ok {
		code = invalid.status
	}
	if err != nil {
		p := a.problem(r, err)
		code, body = p.status, p
		if code >= http.StatusInternalServerError && code != http.StatusNotImplemented {
			a.log.Error("an operator's request failed", "endpoint", r.Pattern, "status", code, "error", p.What, "cause", p.cause)
		}
	}
	text, err := json.Marshal(body)
	if err != nil {
		a.log.Error("a response could not be encoded as JSON", "endpoint", r.Pattern, "error", err)
		code, text = http.StatusInternalServerError, []byte(`{"error":"internal error","cure":"see payhub's log and report the bug"}`)
	}
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(code)
	masker := a.masker(r.Context())
	switch body.(type) {
	case ErrorCode, []ErrorCode: // Their errorMessage is payhub's own text.
		masker = a.secrets
	}
	_, _ = w.Write(append(masker.JSON(text), '\n')) // the caller is gone when this fails
}

var statusOfCode = map[action.Code]int{
	action.CodeInvalid: http.StatusBadRequest, action.CodeForbidden: http.StatusForbidden, action.CodeNotFound: http.StatusNotFound,
	action.CodeConflict: http.StatusConflict, action.CodeUnprocessable: http.StatusUnprocessableEntity,
	action.CodeUnsupported: http.StatusNotImplemented, action.CodeUnavailable: http.StatusServiceUnavailable,
}

// asProblem turns the rejection of an action into a [Problem], and returns any other error as it is.
func asProblem(err error) error {
	if errors.Is(err, action.ErrIDReused) {
		return refuse(http.StatusConflict, "use a new one", "%s was already used for a different action", headerCorrelation).
			with(contract.Fact{Code: "sent-before"})
	}
	if rejection, ok := errors.AsType[*action.Error](err); ok {
		return refuse(statusOfCode[rejection.Code], rejection.Hint, "%s", rejection.Message).with(rejection.Fact)
	}
	return err
}

// problem says what an error means to the caller.
func (a *API) problem(r *http.Request, err error) *Problem {
	var p *Problem
	code := status.Code(err)
	switch {
	case errors.As(asProblem(err), &p):
		return p
	case errors.Is(err, ops.ErrNotFound), errors.Is(err, sdk.ErrNotFound):
		return refuse(http.StatusNotFound, "the operations store lags slightly: retry in a second, or check the id", "%s was not found", r.URL.Path)
	case errors.Is(err, ops.ErrAmbiguous):
		return refuse(http.StatusConflict, "give one of those keys in place of the id", "%v", err)
	case errors.Is(err, ops.ErrFilter), errors.Is(err, ops.ErrCursor):
		return wrong("%v", err)
	case errors.Is(err, ops.ErrTooMuch):
		return refuse(http.StatusUnprocessableEntity, "filter by time, id or state", "the query was aborted because it reads too many rows").
			with(contract.Fact{Code: "too-many-rows"})
	case errors.Is(err, ops.ErrUnavailable):
		p = refuse(http.StatusServiceUnavailable,
			"payments continue unless payhub place list shows their ledger as down; see the log for the error",
			"the operations store is unavailable")
	case errors.Is(err, context.DeadlineExceeded), r.Context().Err() != nil, code == codes.DeadlineExceeded:
		p = refuse(http.StatusServiceUnavailable, "filter by state, tenant or time, or retry", "the request timed out after %v", a.timeout)
	case code == codes.Unavailable, code == codes.ResourceExhausted, code == codes.Aborted:
		p = refuse(http.StatusServiceUnavailable, "retry; see payhub's log and /health/ready for the cause", "the engine is unavailable or overloaded")
	default:
		p = refuse(http.StatusInternalServerError, "see payhub's log", "internal error")
	}
	p.cause = err
	return p
}
