package http

import (
	"crypto/tls"
	"net"
	nethttp "net/http"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/internal/platform/deadpeer"
)

// The job types.
const (
	JobType        = "http.request"
	JobTypeCamunda = "io.camunda:http-json:1"
)

// Options say how requests leave.
type Options struct {
	// Hosts are the only hosts that are called, also for tokens; *.example.com for all below, and * for every host.
	Hosts []string
	// TLS is how hosts are connected to that want a certificate (mTLS), or whose own is of no public authority, by host name.
	TLS map[string]*tls.Config
	// Limits are those of each host for each institution; the zero value is none.
	Limits limit.Limits
	// Transport is what requests go out by in the end; nil is one of the connector's own. TLS needs that one.
	Transport nethttp.RoundTripper
}

// Handlers serve both job types.
func Handlers(o Options) []sdk.Handler {
	c := newCaller(o)
	about := sdk.Describe(sdk.Description{
		Title: "Call a REST service", Version: 1,
		Text: "Sends one HTTP request. A 2xx response becomes status, headers and body. Any other status below 500, except 408, 425 and 429, is a BPMN " +
			"error with the status as its code. If the outcome of a POST or PATCH is unknown, the status request or an operator resolves it. " +
			"Unless it is idempotent, only an operator can have it sent again. " +
			"Idempotent requests are retried; a 4xx to a retry is final only if the status request finds nothing.",
		Errors: []sdk.ErrorCode{{Code: "400 to 499", Meaning: "the service rejected the request"}, {Code: CodeForbidden, Meaning: "the host is not allowed"}},
	})
	var handlers []sdk.Handler
	for _, jobType := range []string{JobType, JobTypeCamunda} {
		// An inherited body or headers may be another service's response, which is not for this one.
		how := sdk.Resolving[Request, output]{Do: c.do}
		handlers = append(handlers, sdk.HandleResolving(jobType, c.resolve, how, about, sdk.MappedOnly(), sdk.OwnInputsOnly()))
	}
	return handlers
}

// caller sends requests.
type caller struct {
	hosts  []string
	client *nethttp.Client
	tokens *tokens
}

func newCaller(o Options) *caller {
	next := o.Transport
	if next == nil {
		next = transport(o)
	}
	client := &nethttp.Client{
		Transport: trace.Transport(limit.Transport(limit.New(limit.Same(o.Limits)), next)),
		// What a redirect leads to is not what the model named, and its secrets are not for it.
		CheckRedirect: func(*nethttp.Request, []*nethttp.Request) error { return nethttp.ErrUseLastResponse },
	}
	return &caller{hosts: o.Hosts, client: client, tokens: newTokens(client)}
}

// transport is one that connects to each host as it wants it.
func transport(o Options) nethttp.RoundTripper {
	plain := deadpeer.Transport()
	plain.MaxIdleConnsPerHost, plain.ResponseHeaderTimeout = 32, 2*time.Minute
	byHost := byHost{next: plain, hosts: map[string]nethttp.RoundTripper{}}
	for host, how := range o.TLS {
		own := plain.Clone()
		own.TLSClientConfig = how
		copyHeads(own)
		byHost.hosts[strings.ToLower(host)] = own
	}
	copyHeads(plain)
	return byHost
}

// byHost sends requests to some hosts by transports of their own.
type byHost struct {
	next  nethttp.RoundTripper
	hosts map[string]nethttp.RoundTripper
}

// RoundTrip implements net/http.RoundTripper.
func (b byHost) RoundTrip(r *nethttp.Request) (*nethttp.Response, error) {
	if own, ok := b.hosts[strings.ToLower(r.URL.Hostname())]; ok {
		return own.RoundTrip(r)
	}
	return b.next.RoundTrip(r)
}

func (c *caller) allowed(host string) bool { return Options{Hosts: c.hosts}.Allows(host) }

// Allows reports whether a host may be called.
func (o Options) Allows(host string) bool {
	host = strings.TrimSuffix(strings.ToLower(host), ".")
	return slices.ContainsFunc(o.Hosts, func(listed string) bool {
		if below, wild := strings.CutPrefix(listed, "*."); wild {
			return strings.HasSuffix(host, "."+strings.ToLower(below)) && net.ParseIP(host) == nil
		}
		return listed == "*" || strings.EqualFold(listed, host)
	})
}
