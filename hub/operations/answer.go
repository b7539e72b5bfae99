package operations

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/ops"
)

// Problem is the body of an answer that is no success: what is wrong, and what to do.
type Problem struct {
	What string `json:"error"`
	Cure string `json:"cure"`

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
	return &Problem{What: fmt.Sprintf(format, args...), Cure: cure, status: status}
}

// seeSurface is the cure for a request that is wrong in itself.
const seeSurface = "see docs/reference/operations-api.md"

// wrong is a request that is wrong in itself.
func wrong(format string, args ...any) *Problem {
	return refuse(http.StatusBadRequest, seeSurface, format, args...)
}

// accepted is an answer with status 202: it is in the log, and not done yet.
type accepted struct{ body any }

// serve makes a handler of an endpoint: who may, the time it may take, its answer as JSON, and a 500 in the place of a panic.
func (a *API) serve(rt route) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), a.patience)
		defer cancel()
		r = r.WithContext(ctx)
		entered, err := a.enter(r, rt.needs)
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
			err = refuse(http.StatusInternalServerError, "see payhub's log, and report it", "payhub failed to answer this")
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
		if err := d.send(w); err != nil {
			a.log.Warn("a document is cut off", "endpoint", r.Pattern, "error", err)
			panic(http.ErrAbortHandler)
		}
		return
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
		a.log.Error("an answer has no JSON form", "endpoint", r.Pattern, "error", err)
		code, text = http.StatusInternalServerError, []byte(`{"error":"payhub failed to answer this","cure":"see payhub's log, and report it"}`)
	}
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(code)
	_, _ = w.Write(append(a.masker(r.Context()).JSON(text), '\n')) // the caller is gone when this fails
}

// problem says what an error means to the caller.
func (a *API) problem(r *http.Request, err error) *Problem {
	var p *Problem
	code := status.Code(err)
	switch {
	case errors.As(err, &p):
		return p
	case errors.Is(err, ops.ErrNotFound), errors.Is(err, sdk.ErrNotFound):
		return refuse(http.StatusNotFound, "lists are a little behind: try again in a second, or look for it in the list", "there is no %s", r.URL.Path)
	case errors.Is(err, ops.ErrFilter), errors.Is(err, ops.ErrCursor):
		return wrong("%v", err)
	case errors.Is(err, ops.ErrTooMuch):
		return refuse(http.StatusUnprocessableEntity, "name a time, an id or a state, and ask again", "this reads too much and was given up")
	case errors.Is(err, ops.ErrUnavailable):
		p = refuse(http.StatusServiceUnavailable, "payments go on; payhub's log says what is wrong with the database", "the operations store gives no answer now")
	case errors.Is(err, sdk.ErrNotSupported):
		p = refuse(http.StatusNotImplemented, "use payhub's own engine", "the engine behind this hub is a plain Zeebe, which cannot do this")
	case errors.Is(err, context.DeadlineExceeded), r.Context().Err() != nil, code == codes.DeadlineExceeded:
		p = refuse(http.StatusServiceUnavailable, "ask for less: name a state, a tenant or a time; or try again", "this takes too long and was given up after %v", a.patience)
	case code == codes.Unavailable, code == codes.ResourceExhausted, code == codes.Aborted:
		p = refuse(http.StatusServiceUnavailable, "try again; payhub's log and /health/ready say why", "the engine takes nothing now")
	default:
		p = refuse(http.StatusInternalServerError, "see payhub's log", "payhub could not do this")
	}
	p.cause = err
	return p
}
