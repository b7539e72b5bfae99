// Package faultproxy sits between an adapter and its provider, for the conformance kits. It records each request, and can replace the
// response to one that the provider has executed. It knows nothing about the provider.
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
)

// Proxy is a transport that forwards every request. The zero value uses http.DefaultTransport. Calls of During must not overlap.
type Proxy struct {
	Transport http.RoundTripper

	mu sync.Mutex
	// run is nil outside During.
	run *run
}

type run struct {
	plan         Plan
	begun, ended int
	exchanges    []Exchange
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

// During calls do under a plan, and returns the requests that have begun and ended meanwhile.
func (p *Proxy) During(plan Plan, do func()) []Exchange {
	current := &run{plan: plan}
	p.mu.Lock()
	p.run = current
	p.mu.Unlock()
	do()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.run = nil
	return slices.Clone(current.exchanges)
}

// begin counts a request. The run is nil if nothing is being recorded.
func (p *Proxy) begin() (current *run, isFaulted bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.run == nil {
		return nil, false
	}
	p.run.begun++
	return p.run, p.run.plan.hits(p.run.begun - 1)
}

func (p *Proxy) end(current *run) {
	p.mu.Lock()
	defer p.mu.Unlock()
	current.ended++
}

// InFlight returns how many requests of the current call of During still wait for their response.
func (p *Proxy) InFlight() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.run == nil {
		return 0
	}
	return p.run.begun - p.run.ended
}

var errDropped = errors.New("the kit's proxy has dropped the response")

// RoundTrip implements http.RoundTripper.
func (p *Proxy) RoundTrip(r *http.Request) (*http.Response, error) {
	transport := cmp.Or(p.Transport, http.DefaultTransport)
	current, isFaulted := p.begin()
	if current == nil {
		return transport.RoundTrip(r)
	}
	defer p.end(current)
	exchange := Exchange{Method: r.Method, URL: r.URL.String(), Header: r.Header.Clone(), Faulted: isFaulted}
	if r.Body != nil {
		var err error
		exchange.Body, err = io.ReadAll(r.Body)
		if err := errors.Join(err, r.Body.Close()); err != nil {
			return nil, err
		}
		r = r.Clone(r.Context())
		r.Body = io.NopCloser(bytes.NewReader(exchange.Body))
	}
	response, err := transport.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	exchange.Status = response.StatusCode
	p.mu.Lock()
	current.exchanges = append(current.exchanges, exchange)
	p.mu.Unlock()
	if !isFaulted {
		return response, nil
	}
	_, _ = io.Copy(io.Discard, response.Body) // The provider finishes its work, and its response is lost either way.
	_ = response.Body.Close()
	return current.plan.Fault.response(r)
}

// To returns a handler that forwards each request to the same path below an address.
func (p *Proxy) To(address *url.URL) http.Handler {
	return &httputil.ReverseProxy{
		Transport: p,
		ErrorLog:  log.New(io.Discard, "", 0),
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(address)
		},
		// A 502 of the proxy's own would be a fault that no check has planned.
		ErrorHandler: func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
	}
}
