//go:build integration || slow

package scenarios_test

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// secured are sites as in production: payhub server, whose callers show certificates.
type secured struct {
	t         *testing.T
	authority *certificatetest.Authority // of everybody's certificates
}

// shows is how somebody with a certificate of this common name calls.
func (s secured) shows(name string) *tls.Config {
	s.t.Helper()
	own := s.authority.Issue(s.t, certificatetest.Options{Name: name})
	pair, err := tls.X509KeyPair(own.Cert, own.Key)
	if err != nil {
		s.t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(s.authority.Certificate)
	return &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair}, RootCAs: roots}
}

// run starts a site with further flags. Whoever is called connector may hand in messages.
func (s secured) run(site *site, args ...string) *site {
	s.t.Helper()
	own := s.authority.Issue(s.t, certificatetest.Options{Name: "gateway", DNS: []string{"localhost"}, IPs: []net.IP{net.IPv4(127, 0, 0, 1)}})
	f := own.Write(s.t, s.t.TempDir(), s.authority)
	site.Process = dev.StartCommand(s.t, site.data, append([]string{
		"server", "--engine.data", site.data, "--roles", "[engine, gateway, hub]", "--hub.tenants", "[greenbank]", "--connectors.clients", "[connector]",
		"--gateway.security.mode", "mtls", "--gateway.security.cert", f.Cert, "--gateway.security.key", f.Key, "--gateway.security.ca", f.CA,
		"--gateway.security.roles", "[{role: hub, certificates: [worker]}]",
	}, args...)...)
	client, err := hubtest.Dial(site.Addresses.GRPC, sdk.WithTLS(credentials.NewTLS(s.shows("worker"))))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { client.Close() })
	site.client = client
	return site
}

// hand gives a message to a site as somebody with a certificate of this common name.
func (s secured) hand(to *site, name string, m contract.Inbound) dev.Answer {
	s.t.Helper()
	body, err := json.Marshal(m)
	if err != nil {
		s.t.Fatal(err)
	}
	return s.post(to, name, "/inbox/v1/messages", string(body))
}

// post sends JSON to a site as somebody with a certificate of this common name.
func (s secured) post(to *site, name, path, body string) dev.Answer {
	s.t.Helper()
	client := hubtest.TLSClient(s.shows(name))
	response, err := client.Post("https://"+to.Addresses.HTTP+path, "application/json", strings.NewReader(body))
	if err != nil {
		s.t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		s.t.Fatal(err)
	}
	return dev.Answer{Status: response.StatusCode, Header: response.Header, Body: string(text)}
}

// transferRequest is a message that a payment of the process test-quote waits for.
func transferRequest(id string) contract.Inbound {
	return contract.Inbound{
		Tenant: dev.PayerBank, Channel: contract.ChannelMojaloop, Source: "switch", Name: "transfer-request", Key: id, ID: "POST transfers " + id,
		Variables: json.RawMessage(`{}`), PatienceSeconds: 1,
	}
}

// Who may call the inbox can say what a scheme said.
func TestOnlyNamedConnectorsHandInMessages(t *testing.T) {
	hubtest.Test(t, testOnlyNamedConnectorsHandInMessages)
}

func testOnlyNamedConnectorsHandInMessages(t *testing.T) {
	s := secured{t, certificatetest.NewAuthority(t, "everybody")}
	hub := s.run(newSite(t), "--hub.tenants", "[{id: greenbank, clients: [channel]}]")
	a := s.hand(hub, "channel", transferRequest("t-1"))
	if a.Status != http.StatusForbidden || !strings.Contains(a.Body, "the role connector") {
		t.Errorf("a client of the payment API: %d %s", a.Status, a.Body)
	}
	if a := s.post(hub, "channel", "/v2/messages/publication", `{"name":"order-paid","correlationKey":"t-1"}`); a.Status != http.StatusForbidden {
		t.Errorf("a client of the payment API at the engine: %d %s", a.Status, a.Body)
	}
	if a := s.hand(hub, "connector", transferRequest("t-1")); a.Status != http.StatusAccepted {
		t.Errorf("a connector: %d %s", a.Status, a.Body)
	}
}

// As N1, with hubs on machines of their own: each shows its certificate to the other.
func TestN1_WrongEngineWithCertificates(t *testing.T) {
	hubtest.Test(t, testN1_WrongEngineWithCertificates)
}

func testN1_WrongEngineWithCertificates(t *testing.T) {
	s := secured{t, certificatetest.NewAuthority(t, "everybody")}
	blue, green := newSite(t), newSite(t)
	s.run(blue, "--hub.peers", "["+green.peer("green")+"]")
	model, err := os.ReadFile(filepath.Join("testdata", "test-quote.bpmn"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := blue.client.Deploy(t.Context(), sdk.Resource{Name: "test-quote.bpmn", Content: model}); err != nil {
		t.Fatal(err)
	}
	if err := blue.client.Publish(t.Context(), sdk.Message{Name: "quote-request", CorrelationKey: "t-1", Variables: map[string]string{"transactionId": "t-1"}, TimeToLive: time.Minute}); err != nil {
		t.Fatal(err)
	}
	s.run(green, "--hub.peers", fmt.Sprintf("[{name: blue, url: %q, publicKey: %q}]", "https://"+blue.Addresses.HTTP, blue.publicKey()))
	a := s.hand(green, "connector", transferRequest("t-1"))
	if a.Status != http.StatusAccepted {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	var r received
	a.JSON(t, &r)
	if got := green.becomes(r.Instance, contract.InboxForwarded); got.Peer != "blue" {
		t.Errorf("handed over to %q", got.Peer)
	}
}

// What operators decide reaches the engine from operators alone, whichever way it is sent.
func TestOnlyOperatorsDecide(t *testing.T) { hubtest.Test(t, testOnlyOperatorsDecide) }

func testOnlyOperatorsDecide(t *testing.T) {
	s := secured{t, certificatetest.NewAuthority(t, "everybody")}
	hub := s.run(newSite(t), "--operations.operators", "[ada]", "--gateway.security.engine", "[worker]",
		"--gateway.security.roles", "[]", "--operations.fourEyes", "[none]")
	decision := sdk.Message{Name: contract.MessageInboxDecision, CorrelationKey: "t-1", Variables: contract.InboxMessage{}}
	if err := hub.client.Publish(t.Context(), decision); status.Code(err) != codes.PermissionDenied {
		t.Errorf("a worker over gRPC: %v", err)
	}
	if _, err := hub.client.PublishWithOutcome(t.Context(), decision); status.Code(err) != codes.PermissionDenied {
		t.Errorf("a worker over gRPC, with outcome: %v", err)
	}
	const body = `{"name":"inbox-decision","correlationKey":"t-1"}`
	for _, c := range []struct {
		name, path, body string
		want             int
	}{
		{"worker", "/v2/messages/publication", body, http.StatusForbidden},
		{"worker", "/v2/messages/correlation", body, http.StatusForbidden},
		{"worker", "/v2/messages/publication", `{"name":"order-paid","correlationKey":"t-1"}`, http.StatusOK},
		{"ada", "/v2/messages/publication", body, http.StatusForbidden},
		{"channel", "/v2/messages/publication", `{"name":"order-paid","correlationKey":"t-1"}`, http.StatusForbidden},
	} {
		if a := s.post(hub, c.name, c.path, c.body); a.Status != c.want {
			t.Errorf("%s at %s: %d %s", c.name, c.path, a.Status, a.Body)
		}
	}
	// The hub itself says it for an operator who uses its API, and finds that nobody waits for it here. While it is busy it answers 202.
	hub.eventually("the hub asks the engine", func() (string, bool) {
		a := s.post(hub, "ada", "/channel/transaction/t-1/resolve", `{"operator":{"operation":"credit","decision":"done","reference":"4711","reason":"seen"}}`)
		return fmt.Sprint(a), a.Status == http.StatusNotFound
	})
}

// Providers and hubs of other authorities have no certificate to show: they get to what they prove otherwise, and to nothing else.
func TestCallbacksNeedNoCertificate(t *testing.T) { hubtest.Test(t, testCallbacksNeedNoCertificate) }

func testCallbacksNeedNoCertificate(t *testing.T) {
	s := secured{t, certificatetest.NewAuthority(t, "everybody")}
	public := certificatetest.NewAuthority(t, "public")
	f := public.Issue(t, certificatetest.Options{Name: "hub.example", IPs: []net.IP{net.IPv4(127, 0, 0, 1)}}).Write(t, t.TempDir(), public)
	const provider = "http://127.0.0.1:1" // nobody is there to confirm anything
	hub := s.run(newSite(t), "--roles", "[engine, gateway, hub, connectors]", "--callbacks-listen", "0.0.0.0:0",
		"--callbacks.security.cert", f.Cert, "--callbacks.security.key", f.Key, "--hub.tenants",
		"[{id: greenbank, gsma: {url: '"+provider+"'}, mpesa: {url: '"+provider+"', callbackUrl: 'https://hub.example', shortcode: s, passkey: p, consumerKey: k, consumerSecret: c}}]")
	trusted := x509.NewCertPool()
	trusted.AddCert(public.Certificate)
	_, port, err := net.SplitHostPort(hub.Addresses.Callbacks)
	if err != nil {
		t.Fatal(err)
	}
	old := hubtest.TLSClient(&tls.Config{RootCAs: trusted, MaxVersion: tls.VersionTLS12})
	for _, c := range []struct {
		what, method, path, body string
		want                     int
	}{
		{"a provider that does not confirm it", "PUT", "/gsma/callbacks/greenbank/t-1", `{}`, http.StatusServiceUnavailable},
		{"M-PESA by a URL that it was not told", "POST", "/mpesa/callbacks/greenbank/t-1/guessed", `{"Body":{"stkCallback":{"CheckoutRequestID":"c"}}}`, http.StatusForbidden},
		{"a hub that nobody knows", "POST", "/peer/v1/inbound", `{}`, http.StatusUnauthorized},
		{"a payment", "POST", "/channel/transfer", `{}`, http.StatusNotFound},
		{"the engine", "GET", "/v2/topology", "", http.StatusNotFound},
		{"the operations API", "GET", "/api/v1/transfers", "", http.StatusNotFound},
		{"the inbox", "POST", "/inbox/v1/messages", `{}`, http.StatusNotFound},
		{"a way around", "GET", "/gsma/callbacks/../../v2/topology", "", http.StatusNotFound},
	} {
		r, err := http.NewRequestWithContext(t.Context(), c.method, "https://127.0.0.1:"+port+c.path, strings.NewReader(c.body))
		if err != nil {
			t.Fatal(err)
		}
		answer, err := old.Do(r)
		if err != nil {
			t.Fatalf("%s: %v", c.what, err)
		}
		answer.Body.Close()
		if answer.StatusCode != c.want {
			t.Errorf("%s gets %d, not %d", c.what, answer.StatusCode, c.want)
		}
	}
}
