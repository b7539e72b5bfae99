package participant

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/internal/phee/dfsp"
	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
	"github.com/payhub/payhub/internal/testkit"
)

type noMetrics struct{ Metrics }

func (noMetrics) DebitCapRejections(string) func() { return func() {} }

// A scheme's hub that lets in who shows a certificate is called with the tenant's, also after that was replaced, and only if it is
// the hub that the scheme's authority has signed.
func TestAHubThatWantsACertificateGetsTheTenants(t *testing.T) {
	authority := certificatetest.NewAuthority(t, "scheme")
	own := authority.Issue(t, certificatetest.Options{Name: "hub", IPs: []net.IP{net.IPv4(127, 0, 0, 1)}})
	shown, err := tls.X509KeyPair(own.Cert, own.Key)
	if err != nil {
		t.Fatal(err)
	}
	participants := x509.NewCertPool()
	participants.AddCert(authority.Certificate)
	callers := make(chan string, 1)
	hub := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Connection", "close") // the next call begins with a handshake
		callers <- r.TLS.PeerCertificates[0].Subject.CommonName
	}))
	hub.TLS = &tls.Config{Certificates: []tls.Certificate{shown}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: participants, MaxVersion: tls.VersionTLS12}
	hub.StartTLS()
	defer hub.Close()

	folder := t.TempDir()
	files := authority.Issue(t, certificatetest.Options{Name: "greenbank 2026"}).Write(t, folder, authority)
	greenbank := tenant.Tenant{ID: "greenbank", Scheme: "mojaloop", Mojaloop: tenant.Mojaloop{
		Hub: hub.URL, Secret: strings.Repeat("s", 32), TLS: netconf.Certificates{Cert: files.Cert, Key: files.Key, CA: files.CA},
	}}
	n := Node{Metrics: noMetrics{}, Fallback: dfsp.Fallback{}, Node: connect.Node{
		Loaded: &config.Loaded{}, Log: slog.New(slog.DiscardHandler), Expiries: &connect.Expiries{},
		WatchExpiry: func(string, func() time.Time) {},
		OnStop:      func(_ string, stop func(context.Context) error) { t.Cleanup(func() { _ = stop(context.Background()) }) },
	}}
	p, err := Open(n, greenbank)
	if err != nil {
		t.Fatal(err)
	}
	called := func() string {
		if err := p.Health(t.Context()); err != nil {
			t.Fatal(err)
		}
		return <-callers
	}
	if by := called(); by != "greenbank 2026" {
		t.Errorf("the hub was shown the certificate of %q", by)
	}
	authority.Issue(t, certificatetest.Options{Name: "greenbank 2027"}).Write(t, folder, authority)
	testkit.Contains(t, "greenbank 2027", called)
	if seen := n.Expiries.Read(t.Context()); len(seen) != 1 || !seen[0].Expires.Equal(shown.Leaf.NotAfter) {
		t.Errorf("the switch's certificate is listed as %+v", seen)
	}

	greenbank.Mojaloop.TLS.CA = filepath.Join(folder, "somebody.crt")
	certificatetest.Replace(t, greenbank.Mojaloop.TLS.CA, certificatetest.NewAuthority(t, "somebody").PEM())
	stranger, err := Open(n, greenbank)
	if err != nil {
		t.Fatal(err)
	}
	if err := stranger.Health(t.Context()); err == nil || !strings.Contains(err.Error(), "rejected") {
		t.Errorf("a hub of another authority: %v", err)
	}
}
