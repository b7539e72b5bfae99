// Package rest is the HTTP layer of /v1: it finds the caller, validates requests against openapi.yaml, and writes responses and errors.
//
// A new route needs a [Route], an entry in openapi.yaml and a rule in internal/auth.
package rest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/platform/httpguard"
	"github.com/payhub/payhub/internal/platform/rejection"
	"github.com/payhub/payhub/internal/platform/signature"
)

// The defaults of a route.
const (
	defaultTimeout = 10 * time.Second
	defaultMaxBody = 64 << 10
)

// Route is one operation.
type Route struct {
	// Pattern is that of a ServeMux, with its method.
	Pattern string
	// Handle returns a *Problem for the caller. Any other error is logged, and becomes a 503.
	Handle func(*Request) (Response, error)
	// Query lists the query parameters. Any other is a 400.
	Query []string
	// MediaTypes are those that the body may have. The default is JSON.
	MediaTypes []string
	// Timeout and MaxBody have defaults.
	Timeout time.Duration
	MaxBody int64
}

// Response is a successful response. A nil Body is none.
type Response struct {
	Status int
	Header http.Header
	Body   any
	// File takes the place of a JSON body, and Header has its Content-Type.
	File []byte
}

// OK returns a response with status 200.
func OK(body any) Response { return Response{Status: http.StatusOK, Body: body} }

// Server serves routes.
type Server struct {
	Mux     *http.ServeMux
	Tenants *tenant.Directory
	// Verifiers check the requests of the tenants whose callers sign, by tenant id.
	Verifiers map[string]*signature.Verifier
	Now       func() time.Time
	Log       *slog.Logger
}

const fallbackPattern = "/v1/"

// Start adds the OpenAPI file, and the response to a request that matches no route.
func (s *Server) Start() {
	s.Mux.HandleFunc("GET /v1/openapi.yaml", serveYAML)
	s.Mux.HandleFunc("GET /v1/openapi.json", serveJSON)
	s.Mux.HandleFunc(fallbackPattern, s.noRoute)
}

// Add adds routes.
func (s *Server) Add(routes ...Route) {
	for _, route := range routes {
		s.Mux.HandleFunc(route.Pattern, func(w http.ResponseWriter, r *http.Request) { s.serve(route, w, r) })
	}
}

func (s *Server) serve(route Route, w http.ResponseWriter, r *http.Request) {
	began := s.Now()
	ctx, cancel := context.WithTimeout(r.Context(), cmp.Or(route.Timeout, defaultTimeout))
	defer cancel()
	response, err := s.call(route, r.WithContext(ctx))
	// Bodies, paths and the details of problems may hold personal data, so they are not logged.
	level, attrs := slog.LevelInfo, []any{"endpoint", route.Pattern, "requestId", httpguard.RequestID(ctx), "took", s.Now().Sub(began)}
	if id, isPayment := strings.CutPrefix(response.Header.Get("Location"), "/v1/payments/"); isPayment {
		attrs = append(attrs, "transactionId", id)
	}
	if span, isTraced := trace.Parse(r.Header.Get(trace.Parent), ""); isTraced {
		attrs = append(attrs, "traceId", span.TraceID)
	}
	if err != nil {
		p := problemOf(err)
		p.describe(rejection.Note(ctx))
		response, attrs = p.response(), append(attrs, "errorCode", p.Code)
		if p.Cause != nil {
			attrs = append(attrs, "cause", p.Cause)
		}
	}
	switch {
	case response.Status >= http.StatusInternalServerError:
		level = slog.LevelError
	case response.Status == http.StatusTooManyRequests, r.Method == http.MethodGet:
		level = slog.LevelDebug
	}
	response.write(w)
	s.Log.Log(ctx, level, "request", append(attrs, "status", response.Status)...)
}

func (s *Server) call(route Route, r *http.Request) (_ Response, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			p := Errorf(Internal, "the hub failed; repeat the same request")
			p.Cause = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
			err = p
		}
	}()
	request, err := s.read(route, r)
	if err != nil {
		return Response{}, err
	}
	return route.Handle(request)
}

func (s *Server) noRoute(w http.ResponseWriter, r *http.Request) {
	var allowed []string
	probe := r.Clone(r.Context())
	for _, probe.Method = range []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete} {
		if _, pattern := s.Mux.Handler(probe); pattern != fallbackPattern {
			allowed = append(allowed, probe.Method)
		}
	}
	if len(allowed) == 0 {
		Errorf(NotFound, "there is no such route: see /v1/openapi.yaml").response().write(w)
		return
	}
	w.Header().Set("Allow", strings.Join(allowed, ", "))
	Errorf(MethodNotAllowed, "this route has the methods %s", strings.Join(allowed, ", ")).response().write(w)
}

func problemOf(err error) *Problem {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p
	}
	p := Errorf(Unavailable, "the hub could not finish the request, which may have taken effect; repeat the same request")
	p.Cause = err
	return p
}

func (p *Problem) response() Response {
	header := http.Header{"Content-Type": {"application/problem+json"}}
	if p.Code == Unavailable || p.Code == TooManyRequests {
		header.Set("Retry-After", strconv.Itoa(max(1, int(p.RetryAfter/time.Second))))
	}
	return Response{Status: p.Status, Header: header, Body: p}
}

func (r Response) write(w http.ResponseWriter) {
	h := w.Header()
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	if r.Body != nil {
		h.Set("Content-Type", "application/json")
	}
	maps.Copy(h, r.Header)
	w.WriteHeader(r.Status)
	if r.Body != nil {
		_ = json.NewEncoder(w).Encode(r.Body) // fails only if the caller is gone
	}
	if r.File != nil {
		_, _ = w.Write(r.File) // fails only if the caller is gone
	}
}
