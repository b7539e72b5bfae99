// Package trace carries W3C trace context (https://www.w3.org/TR/trace-context/) from a job to what its handler calls.
package trace

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"

	"go.opentelemetry.io/otel/propagation"
	oteltrace "go.opentelemetry.io/otel/trace"
)

// The names of the context, in HTTP, in job variables and in job headers alike.
const (
	Parent = "traceparent"
	State  = "tracestate"
)

// Context is a place in a trace. The zero Context is none.
type Context struct {
	TraceID string // 32 hexadecimal digits
	SpanID  string // 16 hexadecimal digits
	Sampled bool
	State   string // tracestate, passed on unless it is invalid

	ParentID string // the place above, where that is known; it does not travel
}

// New begins a trace that is recorded.
func New() Context {
	return Context{
		TraceID: fmt.Sprintf("%016x%016x", rand.Uint64(), rand.Uint64()|1), SpanID: fmt.Sprintf("%016x", rand.Uint64()|1), Sampled: true,
	}
}

// Parse reads a traceparent, of version 00 or a later one that begins as it does; false when it is none.
func Parse(parent, state string) (Context, bool) {
	carrier := propagation.MapCarrier{Parent: strings.TrimSpace(parent), State: state}
	span := oteltrace.SpanContextFromContext(propagation.TraceContext{}.Extract(context.Background(), carrier))
	if !span.IsValid() {
		return Context{}, false
	}
	return Context{TraceID: span.TraceID().String(), SpanID: span.SpanID().String(), Sampled: span.IsSampled(), State: span.TraceState().String()}, true
}

// Derived begins a trace that is the same for the same name: all jobs of one process instance belong together even when
// nobody gave them a trace.
func Derived(name string) Context {
	sum := sha256.Sum256([]byte(name))
	return Context{TraceID: hex.EncodeToString(sum[:16]), SpanID: hex.EncodeToString(sum[16:24])}
}

// Child is a new place below this one, in the same trace.
func (c Context) Child() Context {
	c.ParentID, c.SpanID = c.SpanID, fmt.Sprintf("%016x", rand.Uint64()|1) // never all zeros
	return c
}

// String is the traceparent; "" for none.
func (c Context) String() string {
	// An invalid ID stays zero, and the propagator then writes nothing.
	traceID, _ := oteltrace.TraceIDFromHex(c.TraceID)
	spanID, _ := oteltrace.SpanIDFromHex(c.SpanID)
	span := oteltrace.NewSpanContext(oteltrace.SpanContextConfig{TraceID: traceID, SpanID: spanID, TraceFlags: oteltrace.TraceFlags(0).WithSampled(c.Sampled)})
	carrier := propagation.MapCarrier{}
	propagation.TraceContext{}.Inject(oteltrace.ContextWithSpanContext(context.Background(), span), carrier)
	return carrier[Parent]
}

type contextKey struct{}

// With puts a place in a trace into a context.
func With(ctx context.Context, c Context) context.Context {
	return context.WithValue(ctx, contextKey{}, c)
}

// From is the place in a trace that a context carries, or none.
func From(ctx context.Context) Context {
	c, _ := ctx.Value(contextKey{}).(Context)
	return c
}

// Transport sends the trace of a request's context along, each request as a child of it. A request that names a trace
// itself keeps it. Nil is http.DefaultTransport.
func Transport(next http.RoundTripper) http.RoundTripper {
	if next == nil {
		next = http.DefaultTransport
	}
	return transport{next}
}

type transport struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if From(r.Context()).TraceID == "" || r.Header.Get(Parent) != "" {
		return t.next.RoundTrip(r)
	}
	r = r.Clone(r.Context()) // a RoundTripper must not change its request
	ended := Request(r)
	answer, err := t.next.RoundTrip(r)
	ended(answer, err)
	return answer, err
}
