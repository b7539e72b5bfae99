package upgrade

import (
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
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
	server := httptest.NewServer(h.outside)
	h.t.Cleanup(server.Close)
	h.outside.proxy = server.URL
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
