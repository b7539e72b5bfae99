package badday

import (
	"net/http"
	"net/http/httputil"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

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
		Transport: transport, Rewrite: p.route, ModifyResponse: p.record,
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}).URL
	return p
}

func (p *proxy) route(r *httputil.ProxyRequest) {
	hub := p.hub.Load()
	if hub == nil {
		return // the request has no host, and gets 502
	}
	node := (*hub).Node()
	r.Out.URL.Scheme, r.Out.URL.Host, r.Out.Host = "http", node.Callbacks, ""
	if strings.HasPrefix(r.In.URL.Path, "/fspiop/") {
		r.Out.URL.Host = node.Scheme
	}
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
