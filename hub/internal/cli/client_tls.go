package cli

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

// clientFiles are the files with which a command calls a gateway: --cert, --key and --ca.
type clientFiles struct{ cert, key, ca string }

// on reports whether calls are made with TLS.
func (f clientFiles) on() bool { return f != clientFiles{} }

// open reads the files for calls of host; it is called only where TLS is on. A command is over long before a file is
// replaced, so that nothing needs to watch them.
func (f clientFiles) open(host string) (*tls.Config, error) {
	source, err := certificate.Open(f.cert, f.key, f.ca, nil)
	if err != nil {
		return nil, usage("--cert, --key, --ca", err.Error(), "")
	}
	source.Close()
	return source.ClientOf(host), nil
}

// expiryWarning returns a warning during a certificate's last 30 days, or the last third of a shorter life.
func (f clientFiles) expiryWarning(now time.Time) string {
	if f.cert == "" {
		return ""
	}
	pair, err := tls.LoadX509KeyPair(f.cert, f.key)
	if err != nil { // A command that needs the files reports that.
		return ""
	}
	end := pair.Leaf.NotAfter
	notice := min(30*24*time.Hour, end.Sub(pair.Leaf.NotBefore)/3)
	if now.After(end) || end.Sub(now) > notice {
		return ""
	}
	return "your certificate " + f.cert + " expires on " + end.Format(time.DateOnly) + "; payhub rotate certificates issues new ones"
}

// credentials are those of gRPC calls of an address.
func (f clientFiles) credentials(address string) (credentials.TransportCredentials, error) {
	if !f.on() {
		return insecure.NewCredentials(), nil
	}
	c, err := f.open(hostOf(address))
	if err != nil {
		return nil, err
	}
	return credentials.NewTLS(c), nil
}

// httpClient gives what calls the HTTP API, and where it is.
func (a *app) httpClient() (client *http.Client, base string, err error) {
	host := bareAddress(a.httpAddress)
	if !a.files.on() {
		client = &http.Client{Transport: authorizing{a, http.DefaultTransport}}
		if strings.Contains(a.httpAddress, "://") {
			return client, a.httpAddress, nil
		}
		return client, "http://" + host, nil
	}
	c, err := a.files.open(hostOf(host))
	if err != nil {
		return nil, "", err
	}
	transport := &http.Transport{
		DialContext: network.Dialer(&net.Dialer{}), TLSClientConfig: c, ForceAttemptHTTP2: true, DisableKeepAlives: true,
	}
	return &http.Client{Transport: authorizing{a, transport}}, "https://" + host, nil
}

// bareAddress is an address without http:// or https:// before it.
func bareAddress(address string) string {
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

// cure says what to do about a call that got no answer: a handshake that fails has another reason than a payhub that
// is not there.
func (f clientFiles) cure(text, otherwise string) string {
	switch {
	case !f.on() && strings.Contains(text, "server preface"): // what gRPC says when the other side wants TLS
		return "if it runs with gateway.security.mode mtls, name --cert, --key and --ca; " + otherwise
	case !f.on(), strings.Contains(text, "connection refused"), strings.Contains(text, "no such host"):
		return otherwise
	case strings.Contains(text, "first record does not look like a TLS handshake"), strings.Contains(text, "server gave HTTP response"):
		return "it speaks without TLS: leave --cert, --key and --ca out"
	}
	return "--ca must hold what signed its certificate, which must bear the host of the address; --cert and --key must be signed by its gateway.security.ca"
}
