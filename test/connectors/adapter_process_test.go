//go:build integration || slow

package connectors

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

type claims = map[string]any

// identity has the certificates of a hub and its adapters, and an OAuth server.
type identity struct {
	hub, adapter certificatetest.Files
	issuer       string
	// token returns the hub's access token with some claims changed. A nil value removes its claim.
	token func(changed claims) string
	// client has the hub's certificate, and anonymous has none.
	client, anonymous *http.Client
}

func newIdentity(t *testing.T) *identity {
	authority := certificatetest.NewAuthority(t, "adapters")
	issue := func(name string) certificatetest.Files {
		return authority.Issue(t, certificatetest.Options{Name: name, IPs: []net.IP{{127, 0, 0, 1}}}).Write(t, t.TempDir(), authority)
	}
	id := &identity{hub: issue("hub"), adapter: issue("adapter")}
	certificate, err := tls.LoadX509KeyPair(id.hub.Cert, id.hub.Key)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(authority.Certificate)
	with := func(own ...tls.Certificate) *http.Client {
		return &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: own}}}
	}
	id.client, id.anonymous = with(certificate), with()
	id.serveTokens(t)
	return id
}

func (id *identity) serveTokens(t *testing.T) {
	private, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	key := jose.JSONWebKey{Key: private, KeyID: "1", Use: "sig"}
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.RS256, Key: key}, new(jose.SignerOptions).WithType("at+jwt"))
	if err != nil {
		t.Fatal(err)
	}
	id.token = func(changed claims) string {
		all := claims{"iss": id.issuer, "aud": "acme", "exp": time.Now().Add(time.Hour).Unix()}
		maps.Copy(all, changed)
		maps.DeleteFunc(all, func(_ string, value any) bool { return value == nil })
		token, err := jwt.Signed(signer).Claims(all).Serialize()
		if err != nil {
			t.Error(err)
		}
		return token
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body any = jose.JSONWebKeySet{Keys: []jose.JSONWebKey{key.Public()}}
		if r.URL.Path == "/token" {
			body = claims{"access_token": id.token(nil), "token_type": "Bearer", "expires_in": 3600}
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(body) // The client reports a failure.
	}))
	t.Cleanup(server.Close)
	id.issuer = server.URL
}

// adapterProcess is a running adapter or mock provider.
type adapterProcess struct {
	*executable.Process
	address, url string
}

// addressOf returns the address that the process has logged for a listener, or "".
func (p adapterProcess) addressOf(listener string) string {
	if found := regexp.MustCompile(listener + ` on (?:http://)?(\S+)\s`).FindStringSubmatch(p.Log()); found != nil {
		return found[1]
	}
	return ""
}

func (p adapterProcess) urlOf(listener string) string { return "http://" + p.addressOf(listener) }

func reportingTo(hub string) []string {
	return []string{"WEBHOOK_LISTEN=127.0.0.1:0", "HUB_URL=" + hub, "HUB_TENANT=acme", "HUB_RAIL=wallets", "HUB_KEY=k"}
}

func (a adapters) launch(folder, command string, environment ...string) *executable.Process {
	c := executable.Command("env", slices.Concat([]string{quickJVM}, environment, strings.Fields(command))...)
	c.Dir = filepath.Join(a.dir, folder)
	return executable.Launch(a.T, c)
}

// start starts an adapter that requires both the hub's certificate and its token.
func (a adapters) start(folder, command string, environment ...string) adapterProcess {
	a.Helper()
	p := adapterProcess{Process: a.launch(folder, command, append(environment, "LISTEN=127.0.0.1:0",
		"TLS_CERT="+a.adapter.Cert, "TLS_KEY="+a.adapter.Key, "TLS_CLIENT_CA="+a.adapter.CA,
		"OAUTH_JWKS_URL="+a.issuer+"/keys", "OAUTH_ISSUER="+a.issuer, "OAUTH_AUDIENCE=acme")...)}
	testkit.Eventually(a.T, command+" listens", func() bool {
		p.address = p.addressOf("(?:listening|Uvicorn running)")
		return p.address != "" || !p.Running()
	})
	if !p.Running() {
		a.Fatalf("%s has ended", command)
	}
	p.url = "https://" + p.address
	if a.isPlain {
		p.url = "http://" + p.address
	}
	return p
}

// send sends a request such as "GET URL". Without a response it returns the status 0 and the error.
func send(client *http.Client, header http.Header, request, body string) (status int, text string) {
	response, text := exchange(client, header, request, body)
	return response.StatusCode, text
}

// exchange is send for a caller that reads the response's headers.
func exchange(client *http.Client, header http.Header, request, body string) (_ *http.Response, text string) {
	method, url, _ := strings.Cut(request, " ")
	r, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return &http.Response{}, err.Error()
	}
	r.Header.Set("Content-Type", "application/json")
	maps.Copy(r.Header, header)
	response, err := client.Do(r)
	if err != nil {
		return &http.Response{}, err.Error()
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	if err != nil {
		return &http.Response{}, err.Error()
	}
	return response, string(content)
}

// expect sends a request with every header that a route may need, and checks the status and some parts of the response.
func (a adapters) expect(request, body string, status int, parts ...string) string {
	a.Helper()
	got, text := send(a.client, http.Header{
		"Authorization": {"Bearer " + a.token(nil)}, "X-Signature": {signedWebhook},
		"Payhub-Operation-Kind": {"collect"}, "Payhub-Short-Reference": {"s"}, "Payhub-Provider-Reference": {"R%2F1+"},
	}, request, body)
	isMissing := func(part string) bool { return !strings.Contains(text, part) }
	if got != status || slices.ContainsFunc(parts, isMissing) || strings.Contains(text, "canary") {
		a.Errorf("%s gives %d %.600s, want %d with %q", request, got, text, status, parts)
	}
	return text
}
