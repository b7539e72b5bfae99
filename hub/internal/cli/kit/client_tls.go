package kit

import (
	"crypto/tls"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/platform/certificate"
	"github.com/payhub/payhub/internal/platform/network"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

// ClientFiles are the files with which a command calls a gateway: --cert, --key and --ca.
type ClientFiles struct{ Cert, Key, CA string }

// UsesTLS reports whether calls are made with TLS.
func (f ClientFiles) UsesTLS() bool { return f != ClientFiles{} }

// Open reads the files for calls of host; it is called only where TLS is on. A command is over long before a file is
// replaced, so that nothing needs to watch them.
func (f ClientFiles) Open(host string) (*tls.Config, error) {
	source, err := certificate.Open(f.Cert, f.Key, f.CA, nil)
	if err != nil {
		return nil, Usage("--cert, --key, --ca", err.Error(), "")
	}
	source.Close()
	return source.ClientOf(host), nil
}

// ExpiryWarning returns a warning during a certificate's last 30 days, or the last third of a shorter life.
func (f ClientFiles) ExpiryWarning(now time.Time) string {
	if f.Cert == "" {
		return ""
	}
	pair, err := tls.LoadX509KeyPair(f.Cert, f.Key)
	if err != nil { // A command that needs the files reports that.
		return ""
	}
	end := pair.Leaf.NotAfter
	notice := min(30*24*time.Hour, end.Sub(pair.Leaf.NotBefore)/3)
	if now.After(end) || end.Sub(now) > notice {
		return ""
	}
	return "your certificate " + f.Cert + " expires on " + end.Format(time.DateOnly) + "; payhub rotate certificates issues new ones"
}

// Credentials returns the transport credentials for gRPC calls to an address.
func (f ClientFiles) Credentials(address string) (credentials.TransportCredentials, error) {
	if !f.UsesTLS() {
		return insecure.NewCredentials(), nil
	}
	c, err := f.Open(hostOf(address))
	if err != nil {
		return nil, err
	}
	return credentials.NewTLS(c), nil
}

// HTTPClient returns a client of the HTTP API, and the base URL.
func (a *App) HTTPClient() (client *http.Client, base string, err error) {
	host := BareAddress(a.HTTPAddress)
	if !a.Files.UsesTLS() {
		client = &http.Client{Transport: authorizing{a, http.DefaultTransport}}
		if strings.Contains(a.HTTPAddress, "://") {
			return client, a.HTTPAddress, nil
		}
		return client, "http://" + host, nil
	}
	c, err := a.Files.Open(hostOf(host))
	if err != nil {
		return nil, "", err
	}
	transport := &http.Transport{
		DialContext: network.Dialer(&net.Dialer{}), TLSClientConfig: c, ForceAttemptHTTP2: true, DisableKeepAlives: true,
	}
	return &http.Client{Transport: authorizing{a, transport}}, "https://" + host, nil
}

// BareAddress strips http:// or https:// from an address.
func BareAddress(address string) string {
	if _, bare, ok := strings.Cut(address, "://"); ok {
		return bare
	}
	return address
}

// hostOf is the host of host:port.
func hostOf(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		return host
	}
	return address
}

// Hint suggests a fix for a call that got no response. It tells a failed TLS handshake from a server that is down.
func (f ClientFiles) Hint(text, otherwise string) string {
	switch {
	case !f.UsesTLS() && strings.Contains(text, "server preface"): // what gRPC says when the other side wants TLS
		return "if it runs with gateway.security.mode mtls, name --cert, --key and --ca; " + otherwise
	case !f.UsesTLS(), strings.Contains(text, "connection refused"), strings.Contains(text, "no such host"):
		return otherwise
	case strings.Contains(text, "first record does not look like a TLS handshake"), strings.Contains(text, "server gave HTTP response"):
		return "it speaks without TLS: leave --cert, --key and --ca out"
	}
	return "--ca must hold what signed its certificate, which must bear the host of the address; --cert and --key must be signed by its gateway.security.ca"
}
