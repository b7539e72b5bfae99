package badday

import (
	"bytes"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/sim"
)

// period is a span of time.
type period struct{ from, to time.Time }

func (p period) overlaps(o period) bool { return !p.from.After(o.to) && !o.from.After(p.to) }

func (p period) length() time.Duration { return p.to.Sub(p.from) }

// call is a request that has reached a place, or a callback that the place has sent.
type call struct {
	period
	place, operation string
	shillings        int64 // 0 if the body has no amount
	status           int   // 0 if the caller got no response
	// forgotten is set if a restore may have lost the response.
	forgotten bool
}

// requestLog records the calls of all places.
type requestLog struct {
	mu    sync.Mutex
	calls []call
}

func (l *requestLog) add(c *call) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c.to = time.Now()
	l.calls = append(l.calls, *c)
}

// sorted returns the calls in the order of their beginnings.
func (l *requestLog) sorted() []call {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.SortedFunc(slices.Values(l.calls), func(a, b call) int { return a.from.Compare(b.from) })
}

// amountField matches the amount in the JSON of every simulated place, also in the quoted bodies of a Fineract batch.
var amountField = regexp.MustCompile(`[aA]mount\\?":[\\"]*(\d+)`)

func (l *requestLog) requests(system sim.System, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := &call{period: period{from: time.Now()}, place: system.Name, operation: system.Operation(r)}
		defer l.add(c)
		body, _ := io.ReadAll(r.Body) // the simulator rejects a truncated body
		if match := amountField.FindSubmatch(body); match != nil {
			c.shillings, _ = strconv.ParseInt(string(match[1]), 10, 64) // it has only digits
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		response := &statusWriter{ResponseWriter: w}
		next.ServeHTTP(response, r)
		if r.Context().Err() == nil {
			c.status = response.status
		}
	})
}

func (l *requestLog) callbacks(place string, next http.RoundTripper) http.RoundTripper {
	return transportFunc(func(r *http.Request) (*http.Response, error) {
		defer l.add(&call{period: period{from: time.Now()}, place: place, operation: sim.Callback})
		return next.RoundTrip(r)
	})
}

type statusWriter struct {
	http.ResponseWriter
	status int
}

// WriteHeader implements http.ResponseWriter.
func (w *statusWriter) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

type transportFunc func(*http.Request) (*http.Response, error)

// RoundTrip implements http.RoundTripper.
func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }
