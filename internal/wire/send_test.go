package wire_test

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/wire"
)

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

var errRefused = &net.OpError{Op: "dial", Err: errors.New("connection refused")}

func refuse(context.Context, string, string) (net.Conn, error) { return nil, errRefused }

func abort(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

// serve starts a server of plain HTTP/1.1, or else of HTTP/2 with TLS.
func serve(t *testing.T, isHTTP2 bool, handler http.HandlerFunc) *httptest.Server {
	s := httptest.NewUnstartedServer(handler)
	s.Config.ErrorLog, s.EnableHTTP2 = log.New(io.Discard, "", 0), isHTTP2
	if isHTTP2 {
		s.StartTLS()
	} else {
		s.Start()
	}
	t.Cleanup(s.Close)
	return s
}

func through(proxy *httptest.Server) http.RoundTripper {
	return &http.Transport{Proxy: func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) }}
}

// send returns the status of the response, if there is one.
func send(ctx context.Context, transport http.RoundTripper, method, address, token string) (status int, _ error) {
	r, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader("{}"))
	if err != nil {
		return 0, err
	}
	r.Header.Set("Authorization", token)
	response, err := wire.Do(&http.Client{Transport: transport}, r)
	if err != nil {
		return 0, err
	}
	return response.StatusCode, response.Body.Close()
}

func TestARequestIsNotSentOnlyIfNoByteCanHaveLeft(t *testing.T) {
	plain, secure := serve(t, false, abort), serve(t, true, abort)
	denying := serve(t, false, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	failing := func(err error) transportFunc { return func(*http.Request) (*http.Response, error) { return nil, err } }
	for name, c := range map[string]struct {
		transport http.RoundTripper
		url       string
		notSent   bool
	}{
		"the connection is refused":           {&http.Transport{DialContext: refuse}, plain.URL, true},
		"the certificate is not trusted":      {&http.Transport{}, secure.URL, true},
		"a proxy denies the tunnel":           {through(denying), secure.URL, true},
		"a proxy drops the tunnel's request":  {through(plain), secure.URL, true},
		"a limit holds it back":               {failing(&sdk.Busy{Cause: errRefused}), plain.URL, true},
		"the response is lost":                {plain.Client().Transport, plain.URL, false},
		"the stream of HTTP/2 is reset":       {secure.Client().Transport, secure.URL, false},
		"a proxy drops a plain request":       {through(plain), denying.URL, false},
		"a custom transport reports no trace": {failing(errRefused), plain.URL, false},
	} {
		if _, err := send(t.Context(), c.transport, http.MethodPost, c.url, ""); err == nil || wire.IsNotSent(err) != c.notSent {
			t.Errorf("%s: the error is %v, and IsNotSent is %t", name, err, wire.IsNotSent(err))
		}
	}
}

func TestACancelledOrInvalidRequestIsNotSent(t *testing.T) {
	s := serve(t, false, abort)
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := send(cancelled, s.Client().Transport, http.MethodPost, s.URL, ""); !wire.IsNotSent(err) {
		t.Errorf("cancelled: %v", err)
	}
	_, err := send(t.Context(), s.Client().Transport, http.MethodPost, s.URL, "secret\n")
	if !wire.IsNotSent(err) || strings.Contains(err.Error(), "secret") {
		t.Errorf("with a line break in a header: %v", err)
	}
}

// net/http repeats a GET whose reused connection breaks, and returns only the error of the repeat.
func TestAFailedDialAfterAnAttemptProvesNothing(t *testing.T) {
	var requests atomic.Int32
	s := serve(t, false, func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) > 1 {
			abort(w, r)
		}
	})
	transport := &http.Transport{DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		if requests.Load() > 1 {
			return nil, errRefused
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}}
	if _, err := send(t.Context(), transport, http.MethodGet, s.URL, ""); err != nil {
		t.Fatal(err)
	}
	if _, err := send(t.Context(), transport, http.MethodGet, s.URL, ""); err == nil || wire.IsNotSent(err) {
		t.Errorf("the error is %v after %d requests", err, requests.Load())
	}
}

func TestARedirectIsNotFollowed(t *testing.T) {
	s := serve(t, false, func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/receipt", http.StatusSeeOther) })
	if status, err := send(t.Context(), s.Client().Transport, http.MethodPost, s.URL, ""); status != http.StatusSeeOther {
		t.Errorf("the status is %d (%v)", status, err)
	}
}
