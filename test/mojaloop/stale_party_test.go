//go:build integration || slow

package mojaloop

import (
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The scheme repeats its response to one payment's lookup. Then the party moves to its present bank, and is paid again.
func TestARepeatedPartyResponseDoesNotDecideTheNextPayment(t *testing.T) {
	for _, c := range []struct {
		name  string
		found bool // by the former bank; otherwise it responds with 3204
		pause time.Duration
	}{
		{"not found, paid at once", false, 0},
		{"not found, paid later", false, 20 * time.Second},
		{"former bank, paid at once", true, 0},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) { testARepeatedPartyResponse(t, newScheme(t, nil, nil), c.found, c.pause) })
	}
}

func testARepeatedPartyResponse(t *testing.T, s *scheme, found bool, pause time.Duration) {
	const delay = 40 * time.Second
	stale := simhub.Fault{Kind: simhub.Double, Method: http.MethodPut, Resource: "parties", To: dev.PayerBank, Delay: delay.String()}
	former := simhub.PeerOptions{FSPID: "pinkbank"}
	if found {
		former.Accounts = []simhub.PeerAccount{{
			PartyIDType: "MSISDN", PartyIdentifier: dev.Payee, Balance: money.Amount{Currency: "USD"},
		}}
	}
	if _, err := s.hub.AddPeer(former); err != nil {
		t.Fatal(err)
	}
	s.hub.RegisterParty("MSISDN", dev.Payee, "", "pinkbank")
	s.fault(t, stale)
	repeated := time.After(delay + 500*time.Millisecond + pause)
	s.AwaitEnd(s.Begin("first", dev.TransferBody("5000.00", "USD")))
	s.hub.RegisterParty("MSISDN", dev.Payee, "", dev.PayeeBank)
	<-repeated

	if got, _ := s.AwaitEnd(s.Begin("second", dev.TransferBody("10.50", "USD"))); got.TransferState != "COMMITTED" {
		t.Errorf("the next payment is %s %s", got.TransferState, got.Code())
	}
	awaitMoney(t, s, paid)
}
