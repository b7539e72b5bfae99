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

// Our customer asks a payer elsewhere for money: what the payer decides is what the caller is told, and whether the payment got
// through. The money comes as a transfer of the scheme.
func TestAskingForMoney(t *testing.T) { hubtest.Test(t, testAskingForMoney) }

func testAskingForMoney(t *testing.T) {
	s := newScheme(t, nil, nil)
	isAborted := func(t dev.Transfer) bool { return t.TransferState == "ABORTED" && t.Code() != "" }
	for _, c := range []struct {
		name, amount, consent, money string
		reached                      func(dev.Transfer) bool
	}{
		{"declined", "10.50", `{"accept":false}`, unpaid, isAborted},
		{"agreed-without-money", "5000.00", `{"accept":true}`, unpaid, isAborted},
		{"agreed", "10.50", `{"accept":true}`, paid, func(t dev.Transfer) bool { return t.TransferState == "COMMITTED" }},
	} {
		a := s.Ask(http.MethodPost, "/channel/transactionRequest", dev.TransferBody(c.amount, "USD"),
			"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: "+c.name, "Content-Type: application/json")
		if a.Status != http.StatusOK {
			t.Fatalf("%s: the request is refused: %d %s", c.name, a.Status, a.Body)
		}
		var created struct{ TransactionID string }
		a.JSON(t, &created)
		s.answerRequest(t, created.TransactionID, c.consent)
		var now dev.Transfer
		for range 600 {
			shown := s.Ask(http.MethodGet, "/channel/transfer/"+created.TransactionID, "", "Platform-TenantId: "+dev.PayeeBank)
			if shown.Status == http.StatusOK {
				if shown.JSON(t, &now); c.reached(now) {
					break
				}
			}
			sleep()
		}
		if !c.reached(now) {
			t.Errorf("%s: the request is %s %+v", c.name, now.TransferState, now.ErrorInformation)
		}
		awaitMoney(t, s, c.money)
	}
	s.CheckBooks()
}

// A payer's institution of the scheme's own, which pays at once and never says more than RECEIVED: the money arrives all the same, and
// nobody is told that the payer declined.
func TestAskingAnInstitutionThatJustPays(t *testing.T) {
	hubtest.Test(t, testAskingAnInstitutionThatJustPays)
}

func testAskingAnInstitutionThatJustPays(t *testing.T) {
	s := newScheme(t, nil, nil)
	const payer = "27810000001"
	balance, err := money.Parse("50", "USD")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.hub.AddPeer(simhub.PeerOptions{FSPID: "pinkbank", Accounts: []simhub.PeerAccount{{
		PartyIDType: "MSISDN", PartyIdentifier: payer, Balance: balance,
	}}}); err != nil {
		t.Fatal(err)
	}
	a := s.Ask(http.MethodPost, "/channel/transactionRequest", strings.Replace(dev.TransferBody("10.50", "USD"), dev.Payer, payer, 1),
		"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: elsewhere", "Content-Type: application/json")
	if a.Status != http.StatusOK {
		t.Fatalf("the request is refused: %d %s", a.Status, a.Body)
	}
	var created struct{ TransactionID string }
	a.JSON(t, &created)
	awaitMoney(t, s, "green 1000.00 (held 0.00), blue 10.50")
	var now dev.Transfer
	for range 150 {
		s.Ask(http.MethodGet, "/channel/transfer/"+created.TransactionID, "", "Platform-TenantId: "+dev.PayeeBank).JSON(t, &now)
		if now.TransferState == "COMMITTED" {
			return
		}
		sleep()
	}
	t.Errorf("the request that was paid is %s %+v", now.TransferState, now.ErrorInformation)
}
