//go:build integration || slow

package mojaloop

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The simulated switch rejects every message that is not ISO 20022, and both tenants use it: one as payer, one as payee.
func TestPaymentsInISO20022(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, map[string]any{"format": "iso20022", "version": "2.0"}, nil)
		testPaymentsInISO20022(t, s)
		s.expectOnlyLegs(t)
	})
}

func testPaymentsInISO20022(t *testing.T, s *scheme) {
	s.fault(t, simhub.Fault{Kind: simhub.Double, Method: http.MethodPost, Resource: "transfers", To: dev.PayeeBank})
	if end, states := s.AwaitEnd(s.Begin("paid", dev.TransferBody("10.50", "USD"))); end.TransferState != "COMMITTED" {
		t.Fatalf("went %v and ended %+v after %+v", states, end.ErrorInformation, s.hub.Trace().Events(0))
	}
	awaitMoney(t, s, paid)

	unknown := strings.Replace(dev.TransferBody("1.00", "USD"), dev.Payee, "27999999999", 1)
	if end, _ := s.AwaitEnd(s.Begin("unknown", unknown)); end.Code() != "PayeeNotFound" {
		t.Errorf("a payment to an unknown party ended %+v", end.ErrorInformation)
	}

	account := simhub.PeerAccount{PartyIDType: "MSISDN", PartyIdentifier: abroad, Balance: money.Amount{Currency: "KES"}}
	for _, peer := range []simhub.PeerOptions{
		{FSPID: "pinkbank", Accounts: []simhub.PeerAccount{account}},
		{FSPID: "fxbank", Rates: []simhub.PeerRate{{Source: "USD", Target: "KES", Rate: "125"}}},
	} {
		if _, err := s.hub.AddPeer(peer); err != nil {
			t.Fatal(err)
		}
	}
	body := strings.NewReplacer(dev.Payee, abroad).Replace(dev.TransferBody("100.00", "KES"))
	id := s.Begin("converted", strings.Replace(body, "{", `{"payerCurrency":"USD",`, 1))
	s.awaitExchange(t, id)
	headers := []string{"Platform-TenantId: " + dev.PayerBank, "Content-Type: application/json"}
	s.Ask(http.MethodPost, "/channel/transfer/"+id+"/consent", `{"accept":true}`, headers...)
	if end, states := s.AwaitEnd(id); end.TransferState != "COMMITTED" {
		t.Errorf("the conversion went %v and ended %+v", states, end.ErrorInformation)
	}
	awaitMoney(t, s, "green 988.70 (held 0.00), blue 10.50")
	s.CheckBooks()
}
