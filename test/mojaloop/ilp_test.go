//go:build integration || slow

package mojaloop

import (
	"encoding/json"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/railview"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The payee seals its terms by ILP version 4; the payer pays under them, and takes the fulfilment as proof.
func TestAPaymentWithILPVersion4(t *testing.T) { hubtest.Test(t, testAPaymentWithILPVersion4) }

func testAPaymentWithILPVersion4(t *testing.T) {
	s := newScheme(t, map[string]any{"ilp": "v4"}, nil)
	id := s.Begin("v4", dev.TransferBody("10.50", "USD"))
	if end, states := s.AwaitEnd(id); end.TransferState != "COMMITTED" {
		t.Fatalf("went %v and ended %+v", states, end)
	}
	awaitMoney(t, s, paid)
	client, err := hubtest.Dial("passthrough:///" + s.Addresses.GRPC)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	view, err := client.Lookup(t.Context(), sdk.OnceKey{Tenant: dev.PayeeBank, API: contract.APISchemeTransfers, Key: id})
	if err != nil {
		t.Fatal(err)
	}
	var received struct{ Body fspiop.TransfersPost }
	if err := json.Unmarshal(railview.Of(view, "mojaloop").Details, &received); err != nil {
		t.Fatal(err)
	}
	if packet, err := ilp.Parse(received.Body.ILPPacket); err != nil || packet.Version != ilp.V4 || packet.Condition != received.Body.Condition {
		t.Errorf("the transfer's packet is of version %d with the condition %q: %v", packet.Version, packet.Condition, err)
	}
}
