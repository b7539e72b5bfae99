package callback

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"syscall"
	"time"

	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/deadpeer"
	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/platform/signature"
)

// Bounds of one delivery.
const (
	deliveryTime = 10 * time.Second
	maxAnswer    = 64 << 10 // bytes that are read of an answer, so that its connection can be used again
	maxWait      = time.Hour
)

// HeaderEvent carries the id of the event that is told: the same in every delivery of it, for the receiver to know a repeat.
const HeaderEvent = "X-Event-ID"

// Caller delivers callbacks. It is safe for use by many goroutines; Close it in the end.
type Caller struct {
	policies func(tenant string) (Policy, bool)
	now      func() time.Time
	bulkhead *bulkhead
	public   *http.Client // refuses addresses that are not public when it connects
	inner    *http.Client // connects to any
}

// Network is how receivers are reached.
type Network struct {
	Names *net.Resolver // looks names up; nil is that of the machine
	Proxy *url.URL      // http or https; every delivery goes through it. Nil is none
}

// NewCaller makes a caller for tenants with a policy.
func NewCaller(policies func(tenant string) (Policy, bool), now func() time.Time, by Network) *Caller {
	return &Caller{
		policies: policies, now: now, bulkhead: &bulkhead{now: now, loads: map[compartment]*load{}},
		public: client(Policy{}, by), inner: client(Policy{Private: true}, by),
	}
}

// client makes an HTTP client that follows no redirect, takes no proxy from the environment, and looks at each address in
// the moment it connects, after names were resolved: a name that meanwhile points elsewhere does not help.
func client(p Policy, by Network) *http.Client {
	dialer := &net.Dialer{Timeout: deliveryTime / 2, Resolver: by.Names, ControlContext: func(_ context.Context, network, address string, _ syscall.RawConn) error {
		to, err := netip.ParseAddrPort(address)
		if err != nil || network != "tcp4" && network != "tcp6" {
			return forbidden("it is reached by %s", network)
		}
		return p.checkAddress(to.Addr())
	}}
	transport := &http.Transport{
		DialContext:       deadpeer.Watch(network.Dialer(dialer), deadpeer.HTTPLimit),
		ForceAttemptHTTP2: true, MaxIdleConnsPerHost: 32, MaxConnsPerHost: 32,
		IdleConnTimeout: 30 * time.Second, TLSHandshakeTimeout: deliveryTime / 2, MaxResponseHeaderBytes: maxAnswer,
	}
	switch {
	case by.Proxy != nil && p.Private: // any address will do, so the proxy may look names up
		transport.Proxy = http.ProxyURL(by.Proxy)
	case by.Proxy != nil:
		transport.DialContext = tunnels{by.Proxy, by.Names}.dial
	}
	return &http.Client{
		Timeout: deliveryTime, Transport: transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// Close ends idle connections.
func (c *Caller) Close() {
	c.public.CloseIdleConnections()
	c.inner.CloseIdleConnections()
}

// Refused is why a delivery failed although the receiver answered.
type Refused struct {
	Status     int           // its HTTP status
	RetryAfter time.Duration // what it asks for, 0 when it does not, at most an hour
}

// Error says the status alone: what else a receiver answers is not ours to repeat.
func (r *Refused) Error() string {
	return fmt.Sprintf("the receiver responded with %d (only 2xx ends the delivery, and no redirect is followed)", r.Status)
}

// Deliver sends one event. Nil means that the receiver answered 2xx. Errors name neither the address nor the content: both
// may hold personal data or secrets. An address that may not be called wraps ErrForbidden; *sdk.Busy means that the receiver
// or its tenant has as many deliveries under way as it may.
func (c *Caller) Deliver(ctx context.Context, d contract.CallbackDelivery) error {
	policy, err := c.allow(d.Tenant, d.URL)
	if err != nil {
		return err
	}
	request, err := c.request(ctx, policy, d)
	if err != nil {
		return err
	}
	leave, err := c.bulkhead.enter(d.Tenant, request.URL.Host)
	if err != nil {
		return err
	}
	status, err := c.send(policy, request)
	leave(status != 0)
	return err
}

// Post sends JSON that its caller has signed, under a tenant's rules for addresses. It returns the receiver's status, or 0 without a
// response. The errors are those of [Caller.Deliver], but it does not bound concurrent calls.
func (c *Caller) Post(ctx context.Context, tenant, address string, header http.Header, body []byte) (status int, err error) {
	policy, err := c.allow(tenant, address)
	if err != nil {
		return 0, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return 0, forbidden("it is not a URL")
	}
	request.Header = http.Header{"Content-Type": {"application/json"}, "User-Agent": {"payhub"}}
	maps.Copy(request.Header, header)
	return c.send(policy, request)
}

// allow returns a tenant's policy if that allows an address.
func (c *Caller) allow(tenant, address string) (Policy, error) {
	policy, known := c.policies(tenant)
	if !known {
		return policy, errors.New("the tenant is not configured at this hub any more")
	}
	return policy, policy.Check(address)
}

func (c *Caller) send(policy Policy, request *http.Request) (status int, err error) {
	by := c.public
	if policy.Private {
		by = c.inner
	}
	answer, err := trace.Do(by, request)
	if err != nil {
		var wrapped *url.Error
		if errors.As(err, &wrapped) {
			err = wrapped.Err // without the address
		}
		return 0, fmt.Errorf("the receiver cannot be reached: %w", err)
	}
	defer answer.Body.Close()
	_, _ = io.CopyN(io.Discard, answer.Body, maxAnswer) // what it says beside the status does not count
	if answer.StatusCode/100 != 2 {
		after, _ := limit.RetryAfter(answer.Header, c.now())
		return answer.StatusCode, &Refused{answer.StatusCode, min(after, maxWait)}
	}
	return answer.StatusCode, nil
}

// request makes the request, signed if there is a key.
func (c *Caller) request(ctx context.Context, policy Policy, d contract.CallbackDelivery) (*http.Request, error) {
	method := http.MethodPost
	if policy.Method != "" {
		method = policy.Method
	}
	body := []byte(d.Body)
	request, err := http.NewRequestWithContext(ctx, method, d.URL, bytes.NewReader(body))
	if err != nil {
		return nil, forbidden("it is not a URL")
	}
	for name, value := range map[string]string{
		"Content-Type": "application/json", "User-Agent": "payhub", "Platform-TenantId": d.Tenant,
		"X-CorrelationID": d.CorrelationID, HeaderEvent: d.EventID, "Date": c.now().UTC().Format(http.TimeFormat),
	} {
		if value != "" {
			request.Header.Set(name, value)
		}
	}
	if policy.Signer == nil {
		return request, nil
	}
	return request, policy.Signer.Sign(signature.Message{
		Method: method, Path: request.URL.RequestURI(), Header: request.Header, Body: body,
	}, c.now())
}
