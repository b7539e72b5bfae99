package trace

import (
	"context"
	"net/http"
	"strconv"
	"time"
)

// Kind says which side of a call a span is, as in OpenTelemetry.
type Kind int

// The kinds.
const (
	Internal Kind = iota
	Server        // a call was served
	Client        // somebody else was called
	Consumer      // a job was done
)

// Span is what took time at a place in a trace.
type Span struct {
	Context
	Name       string // of the kind of work, never of one payment
	Kind       Kind
	Start, End time.Time
	Failed     bool
	Attributes map[string]string // ids, types and outcomes; no personal data
}

// Recorder takes spans that have ended. It is called from many goroutines and must not block.
type Recorder func(Span)

type recorderKey struct{}

// Recording puts who takes spans into a context; nil takes none.
func Recording(ctx context.Context, r Recorder) context.Context {
	if r == nil {
		return ctx
	}
	return context.WithValue(ctx, recorderKey{}, r)
}

// Record hands a span to the recorder of a context, if its trace is sampled.
func Record(ctx context.Context, s Span) {
	if r, ok := ctx.Value(recorderKey{}).(Recorder); ok && s.Sampled {
		r(s)
	}
}

// Request sends the trace of a request's context along, as a child of it; call the returned function when the call has
// ended: it records it. A request that names a trace itself keeps it. Of its URL only the host is recorded: paths may name
// people.
func Request(r *http.Request) (ended func(*http.Response, error)) {
	c := From(r.Context())
	if c.TraceID == "" || r.Header.Get(Parent) != "" {
		return func(*http.Response, error) {}
	}
	c = c.Child()
	r.Header.Set(Parent, c.String())
	if c.State != "" {
		r.Header.Set(State, c.State)
	}
	if !c.Sampled {
		return func(*http.Response, error) {}
	}
	start := time.Now()
	return func(answer *http.Response, err error) {
		s := Span{
			Context: c, Name: r.Method, Kind: Client, Start: start, End: time.Now(), Failed: err != nil,
			Attributes: map[string]string{"http.request.method": r.Method, "server.address": r.URL.Hostname()},
		}
		if err == nil {
			s.Failed = answer.StatusCode >= http.StatusBadRequest
			s.Attributes["http.response.status_code"] = strconv.Itoa(answer.StatusCode)
		}
		Record(r.Context(), s)
	}
}

// Do is client.Do of a request that carries its trace along and is recorded; see Request.
func Do(client *http.Client, r *http.Request) (*http.Response, error) {
	ended := Request(r)
	answer, err := client.Do(r)
	ended(answer, err)
	return answer, err
}
