//go:build integration || slow

package scenarios_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/inbound"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The late success comes through an integrator's connector, for a payment of each endpoint.
func TestN3_LateAtAnotherRail(t *testing.T) { hubtest.Test(t, testN3_LateAtAnotherRail) }

func testN3_LateAtAnotherRail(t *testing.T) {
	s := one(t)
	rail, err := inbound.New(inbound.Options{
		Rail: "acme", URL: "https://connector.example", Key: bytes.Repeat([]byte("k"), 32), Hub: s.door.URL, Client: s.door.Client(),
	})
	if err != nil {
		t.Fatal(err)
	}
	callbacks := rail.Handler(func(*http.Request, inbound.About, []byte) (any, error) {
		return inbound.Payment{Succeeded: true, Variables: map[string]string{"state": "COMMITTED"}}, nil
	})
	for _, endpoint := range api.TransferAPIs() {
		p := s.pay("PT0.1S", "release", map[string]any{"latePolicy": contract.LateBook})
		if err := s.client.Bind(t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: endpoint, Key: p.id}, p.key); err != nil {
			t.Fatal(err)
		}
		p.ends()
		address := rail.URL(inbound.About{Tenant: dev.PayerBank, Message: "transfer-answer", Key: p.id})
		callbacks.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPut, address, nil))
		s.committed(p.id)
	}
	s.money("green 947.50 (held 0.00), blue 0.00")
}
