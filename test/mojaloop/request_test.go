//go:build integration || slow

package mojaloop

import (
	"net/http"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// A payee elsewhere asks our customer for money: with the payer's consent a payment starts, without it none does, and the scheme is
// told either.
func TestARequestToPay(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		testARequestToPay(t, s)
		s.expectOnlyLegs(t)
	})
}

func testARequestToPay(t *testing.T, s *scheme) {
	if _, err := s.hub.AddPeer(simhub.PeerOptions{FSPID: "pinkbank", Accounts: []simhub.PeerAccount{{
		PartyIDType: "MSISDN", PartyIdentifier: "27810000001", Balance: money.Amount{Currency: "USD"},
	}}}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		consent, state, money string
	}{
		{`{"accept":false}`, "REJECTED", unpaid},
		{`{"accept":true}`, "ACCEPTED", "green 989.50 (held 0.00), blue 0.00"},
	} {
		asked, err := s.hub.RequestPayment("pinkbank", simhub.RequestOrder{
			Payee:  fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: "27810000001"},
			Payer:  fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: dev.Payer, FSPID: dev.PayerBank},
			Amount: fspiop.Money{Amount: "10.5", Currency: "USD"},
		})
		if err != nil {
			t.Fatal(err)
		}
		s.answerRequest(t, asked.ID, c.consent)
		state := ""
		for range 150 {
			now, _ := s.hub.Request("pinkbank", asked.ID)
			if state = now.State; state == c.state {
				break
			}
			sleep()
		}
		if state != c.state {
			t.Errorf("the scheme is told %s, want %s", state, c.state)
		}
		awaitMoney(t, s, c.money)
	}
	s.CheckBooks()
}

// answerRequest gives the payer's answer, once the scheme's request has reached the payer's institution and waits for it.
func (s *scheme) answerRequest(t *testing.T, id, answer string) {
	t.Helper()
	testkit.Eventually(t, "the payer's answer is taken", func() bool {
		path := "/channel/transactionRequest/" + id + "/consent"
		a := s.Ask(http.MethodPost, path, answer, "Platform-TenantId: "+dev.PayerBank, "Content-Type: application/json")
		return a.Status == http.StatusOK
	})
}
