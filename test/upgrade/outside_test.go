//go:build integration || slow

package upgrade

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// A release stores the addresses of rails and receivers, and hashes a callback's address. These names stay the same in every run,
// because the hub reaches them through the test's proxy.
const (
	railHost     = "acme.invalid"
	fallbackHost = "fallback.invalid"
	receiverHost = "receiver.invalid"
)

const railKey = "0123456789abcdef0123456789abcdef"

const railSetting = `rails: [{id: acme, kind: http, url: "http://` + railHost + `", pollEvery: 2s, incomingKeys: ["` + railKey + `"]}]`

// outside is an HTTP proxy that plays the adapters of the rails acme and fallback, and the receiver of callbacks and webhooks.
type outside struct {
	proxy string
	// state is that of every operation at the rail.
	state string
	sends atomic.Int32
	// acmeResponse replaces the response about every operation at acme, unless it is nil.
	acmeResponse atomic.Pointer[string]
	// lender is nil unless a tenant has its accounts at Fineract.
	lender *lender

	mu         sync.Mutex
	deliveries []delivery
}

type delivery struct {
	header http.Header
	body   []byte
}

// useRail starts the outside of the hub's next starts.
func (h *hub) useRail(state string) *outside {
	h.outside = &outside{state: state}
	h.outside.proxy = serve(h.t, h.outside)
	return h.outside
}

func (o *outside) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.Host == receiverHost:
		body, _ := io.ReadAll(r.Body) // A broken delivery fails its signature check.
		o.mu.Lock()
		defer o.mu.Unlock()
		o.deliveries = append(o.deliveries, delivery{r.Header, body})
	case r.Host == fineractHost && o.lender != nil:
		o.lender.ServeHTTP(w, r)
	case r.Host != railHost && r.Host != fallbackHost:
		http.Error(w, "the test has no such host", http.StatusBadGateway)
	case r.URL.Path == "/capabilities":
		fmt.Fprintf(w, `{"operations":["payout","collect"],"idempotent":false,"issuer":%q}`, strings.TrimSuffix(r.Host, ".invalid"))
	default:
		if r.Method == http.MethodPut {
			o.sends.Add(1)
		}
		if response := o.acmeResponse.Load(); response != nil && r.Host == railHost {
			fmt.Fprint(w, *response)
			return
		}
		fmt.Fprintf(w, `{"state":%q,"providerReference":"R-%d"}`, o.state, crc32.ChecksumIEEE([]byte(r.URL.Path)))
	}
}

// recordedRequest is a request between a release and a simulator. A simulator keeps nothing on disk, so an archive has these instead.
type recordedRequest struct {
	At                time.Time
	Method, URL, Body string
	Header            http.Header
}

// recordRequest leaves the request's body readable.
func recordRequest(r *http.Request) recordedRequest {
	body, _ := io.ReadAll(r.Body) // Its receiver rejects an incomplete body.
	r.Body = io.NopCloser(bytes.NewReader(body))
	return recordedRequest{time.Now(), r.Method, r.URL.String(), string(body), r.Header.Clone()}
}

func (c recordedRequest) replay(h http.Handler) {
	r := httptest.NewRequest(c.Method, c.URL, strings.NewReader(c.Body))
	r.Header = c.Header.Clone()
	h.ServeHTTP(httptest.NewRecorder(), r)
}

// serve serves a handler until the test ends, and returns its URL.
func serve(t *testing.T, h http.Handler) string {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	return server.URL
}
