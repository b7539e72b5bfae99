package api_test

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
)

// A certificate speaks for the tenants that name it, and for those that name nobody.
func TestATenantsClientsSpeakForIt(t *testing.T) {
	e, client := newEngine(t)
	local := tenant.Tenant{Flow: "local-transfer", Scheme: tenant.SchemeLocal, AccountSystem: "ledger", DefaultPayee: "bluebank"}
	green, red, blue := local, local, local
	green.ID, green.Clients = "greenbank", []string{"green-channel", "everybody's-gateway"}
	red.ID, red.Clients = "redbank", []string{"red-channel", "everybody's-gateway"}
	blue.ID, blue.DefaultPayee = "bluebank", "greenbank"
	tenants, err := tenant.New(green, red, blue)
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	newAPI(client, &intake.Service{Engine: client, Tenants: tenants, Now: time.Now, Log: slog.Default()}).Register(mux)
	pay := func(name, institution string) (status int, code string) {
		r := httptest.NewRequest(http.MethodPost, "/channel/transfer", strings.NewReader(payment))
		for header, value := range map[string]string{"Content-Type": "application/json", "Platform-TenantId": institution, "X-CorrelationID": name + institution} {
			r.Header.Set(header, value)
		}
		if name != "" {
			r.TLS = &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{{Subject: pkix.Name{CommonName: name}}}}}
		}
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, r)
		var problem struct{ ErrorCode string }
		if err := json.Unmarshal(w.Body.Bytes(), &problem); err != nil {
			t.Fatal(err)
		}
		return w.Code, problem.ErrorCode
	}
	started := 0
	for _, c := range []struct {
		name, institution string
		may               bool
	}{
		{"green-channel", "greenbank", true},
		{"green-channel", "redbank", false},
		{"green-channel", "bluebank", true},
		{"red-channel", "greenbank", false},
		{"red-channel", "redbank", true},
		{"everybody's-gateway", "greenbank", true},
		{"everybody's-gateway", "redbank", true},
		{"", "greenbank", false},
		{"stranger", "greenbank", false},
		{"stranger", "bluebank", true},
	} {
		status, code := pay(c.name, c.institution)
		if c.may && status != http.StatusOK || !c.may && (status != http.StatusForbidden || code != "Forbidden") {
			t.Errorf("%q for %s: %d %s", c.name, c.institution, status, code)
		}
		if c.may {
			started++
		}
	}
	if got := len(e.once); got != started {
		t.Errorf("%d payments were started, not %d", got, started)
	}
}
