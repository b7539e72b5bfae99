package badday

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"net/http"
	"net/http/httputil"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// proxy is the load balancer through which places call the hub. It records the callbacks that the hub disowns.
type proxy struct {
	url string
	hub atomic.Pointer[Hub]

	mu       sync.Mutex
	notFound []string
}

func newProxy(t *testing.T) *proxy {
	p, transport := &proxy{}, hubtest.Transport()
	t.Cleanup(transport.CloseIdleConnections)
	p.url = hubtest.NewServer(t, &httputil.ReverseProxy{
		Transport: p.failingOver(transport), Rewrite: func(*httputil.ProxyRequest) {}, ModifyResponse: p.record,
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}).URL
	return p
}

// proxyAttempts is how many nodes the load balancer tries, a second apart, while they are unreachable or unavailable.
const proxyAttempts = 3

func (p *proxy) failingOver(next http.RoundTripper) http.RoundTripper {
	return transportFunc(func(r *http.Request) (*http.Response, error) {
		hub := p.hub.Load()
		if hub == nil {
			return nil, errors.New("the day has not begun")
		}
		body, err := io.ReadAll(cmp.Or[io.ReadCloser](r.Body, http.NoBody))
		if err != nil {
			return nil, err
		}
		for attempt := 1; ; attempt++ {
			response, err := next.RoundTrip(addressed(r, body, (*hub).Node()))
			served := err == nil && response.StatusCode != http.StatusServiceUnavailable
			if served || attempt == proxyAttempts {
				return response, err
			}
			if err == nil {
				response.Body.Close()
			}
			time.Sleep(time.Second)
		}
	})
}

func addressed(r *http.Request, body []byte, node Node) *http.Request {
	r = r.Clone(r.Context())
	r.URL.Scheme, r.URL.Host, r.Host, r.Body = "http", node.Callbacks, "", io.NopCloser(bytes.NewReader(body))
	if strings.HasPrefix(r.URL.Path, "/fspiop/") {
		r.URL.Host = node.Scheme
	}
	return r
}

func (p *proxy) record(response *http.Response) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if response.StatusCode == http.StatusNotFound {
		p.notFound = append(p.notFound, response.Request.URL.Path)
	}
	return nil
}

func (p *proxy) disowned() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.notFound)
}
