//go:build integration || slow

package mojaloop

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// front stands between payhub and the simulated switch. It records fulfilments and can keep them from the switch.
type front struct {
	behind atomic.Int64 // how far the switch's clock is behind ours, a time.Duration
	status atomic.Int64 // if set, the HTTP status of every fulfilment, none of which reaches the switch

	transferDelay atomic.Int64 // if set, a transfer is accepted, and the switch gets it after this time.Duration

	bulk atomic.Pointer[string] // the ID of the latest bulk that was fulfilled

	quoteInterval atomic.Int64 // if set, quote requests queue, and the switch gets one in each such time.Duration
	quotes        atomic.Int64 // the requests that have queued

	mu        sync.Mutex
	sent      []string
	nextQuote time.Time
}

func (f *front) now() time.Time { return time.Now().Add(-time.Duration(f.behind.Load())) }

func (f *front) handler(hub http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && r.URL.Path == "/quotes" && f.quoteInterval.Load() > 0 {
			f.queueQuote(hub, r)
			w.WriteHeader(http.StatusAccepted)
			return
		}
		if delay := time.Duration(f.transferDelay.Load()); r.Method == http.MethodPost && r.URL.Path == "/transfers" && delay > 0 {
			serveLater(hub, r, delay)
			w.WriteHeader(http.StatusAccepted)
			return
		}
		aboutTransfers := strings.HasPrefix(r.URL.Path, "/transfers/") || strings.HasPrefix(r.URL.Path, "/bulkTransfers/")
		fulfilment := r.Method == http.MethodPut && aboutTransfers && !strings.HasSuffix(r.URL.Path, "/error")
		if !fulfilment {
			hub.ServeHTTP(w, r)
			return
		}
		if id, isBulk := strings.CutPrefix(r.URL.Path, "/bulkTransfers/"); isBulk {
			f.bulk.Store(&id)
		}
		body, _ := io.ReadAll(r.Body) // the switch rejects an incomplete body
		f.mu.Lock()
		f.sent = append(f.sent, string(body))
		f.mu.Unlock()
		if status := f.status.Load(); status != 0 {
			w.WriteHeader(int(status))
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		hub.ServeHTTP(w, r)
	})
}

func serveLater(hub http.Handler, r *http.Request, wait time.Duration) {
	body, _ := io.ReadAll(r.Body) // the switch rejects an incomplete body
	queued := r.Clone(context.Background())
	queued.Body = io.NopCloser(bytes.NewReader(body))
	time.AfterFunc(wait, func() { hub.ServeHTTP(httptest.NewRecorder(), queued) })
}

func (f *front) queueQuote(hub http.Handler, r *http.Request) {
	f.quotes.Add(1)
	f.mu.Lock()
	defer f.mu.Unlock()
	wait := max(time.Until(f.nextQuote), 0) + time.Duration(f.quoteInterval.Load())
	f.nextQuote = time.Now().Add(wait)
	serveLater(hub, r, wait)
}

// fulfilments returns the bodies that payhub has sent.
func (f *front) fulfilments() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.sent)
}
