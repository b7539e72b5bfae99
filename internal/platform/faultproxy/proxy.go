// Package faultproxy sits between an adapter and its provider, for the conformance kits. It records each request with the provider's
// response, and can replace or withhold that response. It knows no provider: a [Pattern] is learned from a payment without faults.
//
//	exchanges := proxy.During(faultproxy.Plan{Fault: fault}, func() { result = adapter.Send(ctx, op) })
package faultproxy

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"sync"
	"time"
)

// Proxy is a transport that forwards every request. The zero value uses http.DefaultTransport.
type Proxy struct {
	Transport http.RoundTripper

	mu         sync.Mutex
	recordings []*Recording
	// lessons has what Learn has found, by the way to pay.
	lessons sync.Map
}

// Plan says which responses are replaced. The zero value replaces none.
type Plan struct {
	Fault Fault
	// After is the number of requests that pass unchanged first.
	After int
	// Once limits the fault to one request.
	Once bool
}

func (p Plan) hits(index int) bool {
	if p.Fault.Name == "" {
		return false
	}
	return index == p.After || index > p.After && !p.Once
}

// Recording has the requests that have arrived since its start. Recordings may overlap, but only one at a time may have a fault.
type Recording struct {
	proxy     *Proxy
	plan      Plan
	exchanges []*Exchange
	// claims is nil except in the recording of a [Hold].
	claims func(Exchange) bool
	hold   *Hold
}

// Record starts a recording without faults.
func (p *Proxy) Record() *Recording { return p.start(&Recording{}) }

func (p *Proxy) start(r *Recording) *Recording {
	p.mu.Lock()
	defer p.mu.Unlock()
	r.proxy, p.recordings = p, append(p.recordings, r)
	return r
}

// Len returns the number of requests so far.
func (r *Recording) Len() int {
	r.proxy.mu.Lock()
	defer r.proxy.mu.Unlock()
	return len(r.exchanges)
}

// Exchanges returns the requests so far, in the order of their arrival.
func (r *Recording) Exchanges() []Exchange {
	r.proxy.mu.Lock()
	defer r.proxy.mu.Unlock()
	all := make([]Exchange, len(r.exchanges))
	for i, e := range r.exchanges {
		all[i] = *e
	}
	return all
}

// Stop ends the recording.
func (r *Recording) Stop() {
	r.proxy.mu.Lock()
	defer r.proxy.mu.Unlock()
	r.proxy.recordings = slices.DeleteFunc(r.proxy.recordings, func(other *Recording) bool { return other == r })
}

// During calls do under a plan, and returns the requests that have arrived meanwhile.
func (p *Proxy) During(plan Plan, do func()) []Exchange {
	recording := p.start(&Recording{plan: plan})
	defer recording.Stop()
	do()
	return recording.Exchanges()
}

// begin records a request, and returns what is to happen to its response.
func (p *Proxy) begin(e *Exchange) (fault Fault, hold *Hold) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.recordings {
		if r.hold != nil && r.claims(*e) {
			e.Fault, r.exchanges = withheld, append(r.exchanges, e)
			return Fault{}, r.hold
		}
	}
	for _, r := range p.recordings {
		if r.hold != nil {
			continue
		}
		if r.plan.hits(len(r.exchanges)) {
			fault = r.plan.Fault
		}
		r.exchanges = append(r.exchanges, e)
	}
	e.Fault = fault.Name
	return fault, nil
}

var errDropped = errors.New("the kit's proxy has dropped the response")

// RoundTrip implements http.RoundTripper.
func (p *Proxy) RoundTrip(r *http.Request) (*http.Response, error) {
	exchange := &Exchange{Method: r.Method, URL: r.URL.String(), Host: r.Host, Header: r.Header.Clone(), At: time.Now()}
	adapter := r.Context()
	r = r.Clone(adapter)
	r.Header.Del("Accept-Encoding") // The transport then decompresses the response, so the kit can read it.
	if r.Body != nil {
		var err error
		if exchange.Body, err = readAll(r.Body); err != nil {
			return nil, err
		}
		r.Body = io.NopCloser(bytes.NewReader(exchange.Body))
	}
	fault, hold := p.begin(exchange)
	response, body, err := p.forward(r, exchange)
	if hold != nil {
		err = cmp.Or(hold.wait(adapter), err)
	}
	if err != nil {
		return nil, err
	}
	if fault.rewrite != nil {
		changed := fault.rewrite(body)
		p.edit(func() { exchange.Altered = !bytes.Equal(changed, body) })
		body = changed
		response.Header.Del("Content-Length")
		response.ContentLength = int64(len(body))
	} else if fault.Name != "" {
		return fault.response(r)
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	return response, nil
}

// statusNotSent is nginx's status for a request that its client has cancelled.
const statusNotSent = 499

// forward records the provider's own response.
func (p *Proxy) forward(r *http.Request, exchange *Exchange) (*http.Response, []byte, error) {
	wasCancelled := r.Context().Err() != nil
	response, err := cmp.Or(p.Transport, http.DefaultTransport).RoundTrip(r)
	if err != nil {
		if wasCancelled {
			p.edit(func() { exchange.Status = statusNotSent })
		}
		return nil, nil, err
	}
	body, err := readAll(response.Body)
	p.edit(func() { exchange.Status, exchange.Response = response.StatusCode, body })
	return response, body, err
}

func (p *Proxy) edit(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
}

func readAll(body io.ReadCloser) ([]byte, error) {
	text, err := io.ReadAll(body)
	return text, errors.Join(err, body.Close())
}

// To returns a handler that forwards each request to the same path below an address. With keepHost, the request keeps its Host header,
// which a signature may cover.
func (p *Proxy) To(address *url.URL, keepHost bool) http.Handler {
	return &httputil.ReverseProxy{
		Transport: p,
		ErrorLog:  log.New(io.Discard, "", 0),
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(address)
			if keepHost {
				r.Out.Host = r.In.Host
			}
		},
		// A 502 of the proxy's own would be a fault that no check has planned.
		ErrorHandler: func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
	}
}
