//go:build integration || slow

package mojaloop

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// asWritten is the configuration of a how-to, with the page's folder and address replaced by some of this machine.
func asWritten(t *testing.T, howto, folder string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(dev.Root(), "docs", howto))
	if err != nil {
		t.Fatal(err)
	}
	_, text, found := strings.Cut(string(page), "```yaml\n")
	text, _, ended := strings.Cut(text, "```")
	if !found || !ended {
		t.Fatalf("%s has no configuration", howto)
	}
	file := filepath.Join(folder, "payhub.yaml")
	text = strings.NewReplacer("/etc/payhub", folder, "10.0.0.5:4000", "0.0.0.0:0").Replace(text)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// The how-to's configuration starts as it is written, and from then on the scheme's hub speaks for the scheme and nobody else does.
func TestTheHowtoLetsTheSchemeInAlone(t *testing.T) {
	hubtest.Test(t, testTheHowtoLetsTheSchemeInAlone)
}

func testTheHowtoLetsTheSchemeInAlone(t *testing.T) {
	scheme, clients := certificatetest.NewAuthority(t, "scheme"), certificatetest.NewAuthority(t, "payhub clients")
	here := []net.IP{net.IPv4(127, 0, 0, 1)}
	folder := t.TempDir()
	own := scheme.Issue(t, certificatetest.Options{Name: "greenbank", IPs: here})
	for name, content := range map[string][]byte{"greenbank.crt": own.Cert, "greenbank.key": own.Key, "scheme-ca.crt": scheme.PEM()} {
		certificatetest.Replace(t, filepath.Join(folder, name), content)
	}
	writeKey(t, folder, "greenbank-jws")
	if err := os.Rename(filepath.Join(folder, "trusted"), filepath.Join(folder, "scheme-keys")); err != nil {
		t.Fatal(err)
	}
	gateway := clients.Issue(t, certificatetest.Options{Name: "gateway", IPs: here}).Write(t, t.TempDir(), clients)
	p := dev.StartCommand(t, folder, "server", "--config", asWritten(t, "guides/integrate/mojaloop.md", folder), "--engine.data", filepath.Join(folder, "data"),
		"--gateway.security.mode", "mtls", "--gateway.security.cert", gateway.Cert,
		"--gateway.security.key", gateway.Key, "--gateway.security.ca", gateway.CA,
		"--operations.operators", "[ada]")

	const refused = 0 // in the handshake
	for _, c := range []struct {
		who          string
		by           *certificatetest.Authority
		name         string
		scheme, http int
	}{
		{"the scheme's hub", scheme, "hub.example", http.StatusBadRequest, refused}, // a request of the API, without its headers
		{"another participant", scheme, "evilbank", http.StatusForbidden, refused},
		{"a client of the payment API", clients, "hub.example", refused, http.StatusNotFound},
	} {
		pair := c.by.Issue(t, certificatetest.Options{Name: c.name})
		shown, err := tls.X509KeyPair(pair.Cert, pair.Key)
		if err != nil {
			t.Fatal(err)
		}
		trusted := x509.NewCertPool()
		trusted.AddCert(scheme.Certificate)
		trusted.AddCert(clients.Certificate)
		caller := hubtest.TLSClient(&tls.Config{MinVersion: tls.VersionTLS13, RootCAs: trusted, Certificates: []tls.Certificate{shown}})
		_, port, err := net.SplitHostPort(p.Addresses.Scheme)
		if err != nil {
			t.Fatal(err)
		}
		for address, want := range map[string]int{"127.0.0.1:" + port: c.scheme, p.Addresses.HTTP: c.http} {
			got := refused
			if answer, err := caller.Get("https://" + address + "/transfers/b51ec534-ee48-4575-b6a9-ead2955b8069"); err == nil {
				answer.Body.Close()
				got = answer.StatusCode
			}
			if got != want {
				t.Errorf("%s gets %d, not %d, at %s", c.who, got, want, address)
			}
		}
	}
}
