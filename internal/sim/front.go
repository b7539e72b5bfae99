package sim

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/internal/sim/simhub"
)

// Front stands between a simulated system and those who talk to it: it makes the faults that a plan has for the system, and notes what
// comes and goes in the plan's trace. Close it after the system.
type Front struct {
	system    System
	faults    *Faults
	now       func() time.Time
	callbacks *courier
}

// NewFront makes the front of a system.
func NewFront(system System, faults *Faults) *Front {
	f := &Front{system: system, faults: faults, now: time.Now}
	f.callbacks = newCourier(f)
	return f
}

// Callbacks is how the system calls back.
func (f *Front) Callbacks() http.RoundTripper { return f.callbacks }

// Close gives up the callbacks that are late.
func (f *Front) Close() { f.callbacks.close() }

// due is a fault that the system makes itself.
type due struct {
	kind  string
	delay time.Duration
}

type dueKey struct{}

// Due is the fault that a system has to make of a request, and how long it takes; "" is none, or one that is made for it.
func Due(r *http.Request) (kind string, delay time.Duration) {
	d, _ := r.Context().Value(dueKey{}).(due)
	return d.kind, d.delay
}

// Serve is the system with its faults.
func (f *Front) Serve(system http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		operation := f.system.Operation(r)
		kind, delay := f.faults.Inject(f.system.Name, operation)
		f.note(simhub.Event{What: cmp.Or(kind, "received"), Note: operation}, r)
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, mostBody))
		if err != nil {
			fail(w, http.StatusBadRequest, fmt.Errorf("the body cannot be read: %w", err))
			return
		}
		latency := f.faults.latency(f.system.Name, operation)
		f.wait(r.Context(), latency/2)
		said := f.execute(system, r, body, operation, due{kind, delay})
		f.wait(r.Context(), latency/2)
		if said.status >= http.StatusBadRequest && kind != simhub.Unavailable {
			f.note(simhub.Event{What: "refused", Note: operation, Code: strconv.Itoa(said.status)}, r)
		}
		switch kind {
		case simhub.Unanswered:
			panic(http.ErrAbortHandler) // net/http closes the connection and says nothing
		case simhub.Slow:
			f.wait(r.Context(), delay)
		}
		said.tell(w)
	})
}

// longestHang ends a hanging request whose caller has no timeout.
const longestHang = 10 * time.Minute

// execute passes a request to the system as often as its fault says.
func (f *Front) execute(system http.Handler, r *http.Request, body []byte, operation string, fault due) *answer {
	switch {
	case slices.Contains(f.system.Operations[operation], fault.kind):
		r = r.WithContext(context.WithValue(r.Context(), dueKey{}, fault))
	case rejections[fault.kind] != 0:
		return &answer{status: rejections[fault.kind]}
	case fault.kind == Hang:
		f.wait(r.Context(), longestHang)
		panic(http.ErrAbortHandler)
	case fault.kind == Refused:
		panic(http.ErrAbortHandler)
	case fault.kind == simhub.Double:
		ask(system, r, body)
	}
	return ask(system, r, body)
}

// wait returns after d, or earlier if the caller gives up or the front is closed.
func (f *Front) wait(ctx context.Context, d time.Duration) {
	if d == 0 {
		return
	}
	select {
	case <-time.After(d):
	case <-ctx.Done():
	case <-f.callbacks.closed:
	}
}

func (f *Front) note(e simhub.Event, r *http.Request) {
	e.Method, e.Path, e.Note = r.Method, r.URL.Path, f.system.Name+"/"+e.Note
	f.faults.trace.Add(f.now(), e)
}

// answer is what a system says, kept until it is told, or not.
type answer struct {
	header http.Header
	status int
	body   bytes.Buffer
}

// ask has the system carry a request out.
func ask(system http.Handler, r *http.Request, body []byte) *answer {
	r.Body = io.NopCloser(bytes.NewReader(body))
	a := &answer{header: http.Header{}, status: http.StatusOK}
	system.ServeHTTP(a, r)
	return a
}

// Header is what a handler sets.
func (a *answer) Header() http.Header { return a.header }

// WriteHeader takes the status.
func (a *answer) WriteHeader(status int) { a.status = status }

// Write takes a part of the body.
func (a *answer) Write(text []byte) (int, error) { return a.body.Write(text) }

func (a *answer) tell(w http.ResponseWriter) {
	for name, values := range a.header {
		w.Header()[name] = values
	}
	w.WriteHeader(a.status)
	_, _ = w.Write(a.body.Bytes()) // a caller that went away cannot be told
}
