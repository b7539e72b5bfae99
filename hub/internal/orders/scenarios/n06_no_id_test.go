//go:build integration || slow

package scenarios_test

import (
	"testing"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// A callback carries none of our ids, and its trace headers have been rewritten on the way: only the scheme's own id, which the
// payment was bound to when it was sent, leads to it.
func TestN6_NoCorrelationIDInTheProtocol(t *testing.T) {
	hubtest.Test(t, testN6_NoCorrelationIDInTheProtocol)
}

func testN6_NoCorrelationIDInTheProtocol(t *testing.T) {
	s := one(t)
	p := s.pay("PT1M", "release").credited()
	quote := uuid.NewString()
	if err := s.client.Bind(t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: "test.quote", Key: quote}, p.key); err != nil {
		t.Fatal(err)
	}
	m := p.callback("COMMITTED")
	m.ID, m.Key = "PUT quotes "+quote, ""
	m.Aliases = []contract.Alias{{API: "test.quote", Key: quote}}
	m.Raw.Headers = map[string]string{"traceparent": "00-" + "11111111111111111111111111111111-2222222222222222-01"}
	got := s.becomes(s.deliver(m).Instance, contract.InboxCorrelated)
	if got.Found != p.id || got.Instance != p.key {
		t.Errorf("%+v", got)
	}
	p.ends()
	s.money(paid)
}
