package callback_test

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/callback"
)

// behindProxy makes a caller whose proxy is a handler, and what the proxy is asked. Every name has the one address.
func behindProxy(t *testing.T, p callback.Policy, address net.IP, serve http.HandlerFunc) (*callback.Caller, <-chan string) {
	asked := make(chan string, 8)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked <- r.Method + " " + r.RequestURI + " " + r.Header.Get("Proxy-Authorization")
		serve(w, r)
	}))
	t.Cleanup(s.Close)
	proxy := &url.URL{Scheme: "http", Host: s.Listener.Addr().String(), User: url.UserPassword("hub", "canary")}
	c := callback.NewCaller(func(string) (callback.Policy, bool) { return p, true }, clock, callback.Network{Names: resolver(t, address), Proxy: proxy})
	t.Cleanup(c.Close)
	return c, asked
}

const proxyCredentials = "Basic aHViOmNhbmFyeQ=="

var public = net.IP{93, 184, 216, 34}

// The proxy gets the address that was looked at, so that it cannot find another; the certificate still has to be that of the name.
func TestAProxyIsToldTheAddress(t *testing.T) {
	named := make(chan string, 1)
	receiver := httptest.NewUnstartedServer(http.NotFoundHandler())
	receiver.TLS = &tls.Config{GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		named <- hello.ServerName
		return nil, nil
	}}
	receiver.StartTLS()
	defer receiver.Close()
	c, asked := behindProxy(t, callback.Policy{}, public, func(w http.ResponseWriter, _ *http.Request) {
		far, err := net.Dial("tcp", receiver.Listener.Addr().String())
		if err != nil {
			panic(err)
		}
		defer far.Close()
		near, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			panic(err)
		}
		defer near.Close()
		io.WriteString(near, "HTTP/1.1 200 Connection established\r\n\r\n")
		go io.Copy(near, far)
		io.Copy(far, near)
	})
	err := c.Deliver(t.Context(), event("https://shop.example.org/paid"))
	if stranger := (*tls.CertificateVerificationError)(nil); !errors.As(err, &stranger) {
		t.Fatalf("%v, want the receiver reached and its certificate refused", err)
	}
	if got, name := <-asked, <-named; got != "CONNECT 93.184.216.34:443 "+proxyCredentials || name != "shop.example.org" {
		t.Errorf("the proxy was asked %q, the receiver for %q", got, name)
	}
}

func TestAProxyIsNoWayInside(t *testing.T) {
	for _, inner := range []net.IP{{127, 0, 0, 1}, {169, 254, 169, 254}, {10, 1, 2, 3}} {
		c, asked := behindProxy(t, callback.Policy{}, inner, http.NotFound)
		if err := c.Deliver(t.Context(), event("https://shop.example.org/paid")); !errors.Is(err, callback.ErrForbidden) || len(asked) > 0 {
			t.Errorf("%s: %v, and the proxy was asked %d times", inner, err, len(asked))
		}
	}
}

func TestAProxyThatRefusesIsNamed(t *testing.T) {
	c, _ := behindProxy(t, callback.Policy{}, public, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusProxyAuthRequired) })
	err := c.Deliver(t.Context(), event("https://shop.example.org/paid"))
	if err == nil || !strings.Contains(err.Error(), "hub.callbackProxy: it responded with 407") || strings.Contains(err.Error(), "canary") {
		t.Error(err)
	}
}

func TestInnerReceiversAreCalledThroughTheProxyToo(t *testing.T) {
	c, asked := behindProxy(t, callback.Policy{Private: true}, public, func(http.ResponseWriter, *http.Request) {})
	if err := c.Deliver(t.Context(), event("http://shop.internal/paid")); err != nil {
		t.Fatal(err)
	}
	if got := <-asked; got != "POST http://shop.internal/paid "+proxyCredentials {
		t.Errorf("the proxy was asked %q", got)
	}
}
