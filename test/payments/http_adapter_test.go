//go:build integration || slow

package payments_test

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
	"github.com/payhub/payhub/internal/sim/amskit/bank"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// serveAdapter serves the reference adapter behind mutual TLS and OAuth2, and returns its accountSystem settings.
func serveAdapter(t *testing.T, core *bank.Core) string {
	authority := certificatetest.NewAuthority(t, "bank")
	pair := authority.Issue(t, certificatetest.Options{Name: "adapter", IPs: []net.IP{net.IPv4(127, 0, 0, 1)}})
	shown, err := tls.X509KeyPair(pair.Cert, pair.Key)
	if err != nil {
		t.Fatal(err)
	}
	clients := x509.NewCertPool()
	clients.AddCert(authority.Certificate)
	adapter, listener := bank.Handler(core, false), hubtest.Listen(t)
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch id, secret, _ := r.BasicAuth(); {
		case r.URL.Path == "/token" && id == "hub" && secret == "s3cret" && r.FormValue("scope") == "post":
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, `{"access_token":"granted","token_type":"bearer"}`)
		case r.Header.Get("Authorization") == "Bearer granted":
			adapter.ServeHTTP(w, r)
		default:
			w.WriteHeader(http.StatusUnauthorized)
		}
	})}
	go server.Serve(tls.NewListener(listener, &tls.Config{Certificates: []tls.Certificate{shown}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: clients}))
	t.Cleanup(func() { server.Close() })
	files := authority.Issue(t, certificatetest.Options{Name: "hub"}).Write(t, t.TempDir(), authority)
	return fmt.Sprintf(`kind: http, url: "https://%[1]s", oauth: {tokenUrl: "https://%[1]s/token", clientId: hub, clientSecret: s3cret}, scopes: [post], tls: {cert: %q, key: %q, ca: %q}`,
		listener.Addr(), files.Cert, files.Key, files.CA)
}

// A tenant on an HTTP adapter is paid, pays and is refunded beside a tenant on the built-in ledger, with the ready flows.
func TestTenantOnHTTPAdapter(t *testing.T) {
	for _, holds := range []string{"native", "debit"} {
		hubtest.Run(t, holds, func(t *testing.T) {
			core := bank.NewCore()
			if _, err := core.Open("b-1", bank.Account{Name: "Bo", MSISDN: dev.Payee, Currency: "USD", Balance: "0"}); err != nil {
				t.Fatal(err)
			}
			p := dev.Start(t, "", "--hub.tenants",
				fmt.Sprintf("[greenbank, {id: bluebank, accountSystem: {%s, holds: %s}}]", serveAdapter(t, core), holds))
			settle := func(tenant, path, body, state, green, blue string) string {
				t.Helper()
				var created struct{ TransactionID string }
				var end dev.Transfer
				p.Ask(http.MethodPost, path, body, "Platform-TenantId: "+tenant, "X-CorrelationID: "+state+green, "Content-Type: application/json").JSON(t, &created)
				testkit.Eventually(t, "the payment ends", func() bool {
					p.Ask(http.MethodGet, "/channel/transfer/"+created.TransactionID, "", "Platform-TenantId: "+tenant).JSON(t, &end)
					return end.CompletedTimestamp != nil
				})
				remote, _ := core.Account("b-1")
				if local := p.AccountOf(dev.PayerBank).Balance; end.TransferState != state || local != green || remote.Balance != blue || remote.Available != blue {
					t.Fatalf("the payment is %+v, the ledger has %s, the adapter %+v; want %s, %s, %s", end, local, remote, state, green, blue)
				}
				return created.TransactionID
			}
			back := func(amount string) string {
				return strings.NewReplacer(dev.Payer, dev.Payee, dev.Payee, dev.Payer).Replace(dev.TransferBody(amount, "USD"))
			}
			received := settle(dev.PayerBank, "/channel/transfer", dev.TransferBody("10.00", "USD"), "COMMITTED", "990.00", "10.0000")
			sent := settle(dev.PayeeBank, "/channel/transfer", back("4.00"), "COMMITTED", "994.00", "6.0000")
			settle(dev.PayeeBank, "/channel/transfer", back("6.01"), "ABORTED", "994.00", "6.0000")
			settle(dev.PayerBank, "/channel/transfer/"+sent+"/refund", `{}`, "COMMITTED", "990.00", "10.0000")
			settle(dev.PayeeBank, "/channel/transfer/"+received+"/refund", `{}`, "COMMITTED", "1000.00", "0.0000")
		})
	}
}
