//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const abroad = "27810000002" // a payee whose account is in shillings

// Payments in another currency than the payer's account has: the rate and both amounts are shown, nothing moves before the payer agrees,
// and then the exchange and the transfer are committed together or not at all, whatever the scheme does to the messages about them.
func TestPaymentsInAnotherCurrency(t *testing.T) {
	configured := []map[string]any{{"fspId": "eurobank", "currencies": []string{"USD", "EUR"}}, {"fspId": "fxbank"}}
	for name, settings := range map[string]map[string]any{
		"the switch lists providers": nil,
		"providers are configured":   {"fxProviders": configured},
	} {
		hubtest.Run(t, name, func(t *testing.T) { testPaymentsInAnotherCurrency(t, newScheme(t, settings, nil), "") })
	}
}

// uncovered is the state at the switch of a conversion that its payer cannot afford.
func testPaymentsInAnotherCurrency(t *testing.T, s *scheme, uncovered string) {
	kes := func(minor int64) money.Amount { return money.Amount{Minor: minor, Currency: "KES"} }
	for _, peer := range []simhub.PeerOptions{
		{FSPID: "pinkbank", Accounts: []simhub.PeerAccount{{PartyIDType: "MSISDN", PartyIdentifier: abroad, Balance: kes(0)}}, Rejects: []simhub.Rejection{{Resource: "transfers", Amount: "13", Code: "5104"}}},
		{FSPID: "fxbank", Rates: []simhub.PeerRate{{Source: "USD", Target: "KES", Rate: "125"}}},
	} {
		if _, err := s.hub.AddPeer(peer); err != nil {
			t.Fatal(err)
		}
	}
	for _, f := range []simhub.Fault{
		{Kind: simhub.Late, Method: http.MethodPut, Resource: "fxQuotes", To: dev.PayerBank, Delay: "1s"},
		{Kind: simhub.Double, Method: http.MethodPut, Resource: "fxQuotes", To: dev.PayerBank},
		{Kind: simhub.Unanswered, Method: http.MethodPost, Resource: "fxTransfers", From: dev.PayerBank},
		{Kind: simhub.Lost, Method: http.MethodPut, Resource: "fxTransfers", To: dev.PayerBank},
		{Kind: simhub.Double, Method: http.MethodPut, Resource: "fxTransfers", To: dev.PayerBank},
		{Kind: simhub.Late, Method: http.MethodPut, Resource: "fxTransfers", To: dev.PayerBank, Delay: "1s"},
		{Kind: simhub.Reordered, Method: http.MethodPut, Resource: "transfers", To: dev.PayerBank, Delay: "1s"},
	} {
		s.fault(t, f)
	}
	cases := []struct {
		amount, accept, state, exchange string
	}{
		{"100.00", "true", "COMMITTED", "COMMITTED"},
		{"100.00", "true", "COMMITTED", "COMMITTED"},
		{"100.00", "true", "COMMITTED", "COMMITTED"},
		{"100.00", "true", "COMMITTED", "COMMITTED"},
		{"13.00", "true", "ABORTED", "ABORTED"},      // the payee refuses the transfer
		{"1000000.00", "true", "ABORTED", uncovered}, // the payer does not have 8,000 USD
		{"100.00", "false", "ABORTED", ""},
	}
	var ids []string
	for i, c := range cases {
		body := strings.Replace(strings.Replace(dev.TransferBody(c.amount, "KES"), dev.Payee, abroad, 1), "{", `{"payerCurrency":"USD",`, 1)
		ids = append(ids, s.Begin(fmt.Sprintf("abroad %d", i), body))
	}
	for i, id := range ids {
		shown := s.awaitExchange(t, id)
		if cases[i].amount == "100.00" && (shown.Source.Amount+shown.Source.Currency != "0.8USD" || shown.Target.Amount+shown.Target.Currency != "100KES" || shown.Rate != "125" || shown.Agreed) {
			t.Errorf("the payer is shown %+v", shown)
		}
	}
	if s.Money() != unpaid {
		t.Errorf("before anybody agreed the money is: %s", s.Money())
	}
	for i, id := range ids {
		if a := s.Ask(http.MethodPost, "/channel/transfer/"+id+"/consent", `{"accept":`+cases[i].accept+`}`, "Platform-TenantId: "+dev.PayerBank, "Content-Type: application/json"); a.Status != http.StatusOK {
			t.Errorf("consent: %d %s", a.Status, a.Body)
		}
	}
	for i, id := range ids {
		c := cases[i]
		if end, states := s.AwaitEnd(id); end.TransferState != c.state {
			t.Errorf("%s KES went %v and ended %+v %+v, want %s", c.amount, states, end, end.ErrorInformation, c.state)
		}
		if got := s.hub.ExchangeState(id); got != c.exchange {
			t.Errorf("%s KES: the exchange is %q, want %q", c.amount, got, c.exchange)
		}
	}
	if code := s.Show(ids[5]).Code(); code != "PayerInsufficientBalance" {
		t.Errorf("the uncovered conversion ended with %s", code)
	}
	awaitMoney(t, s, "green 996.80 (held 0.00), blue 0.00")
	if accounts, _ := s.hub.Accounts("pinkbank"); accounts[0].Balance != kes(400_00) {
		t.Errorf("the payee has %s", accounts[0].Balance)
	}
	for _, f := range s.hub.Faults().List() {
		if f.Hit == 0 {
			t.Errorf("the fault %s of %s %s hit nothing", f.Kind, f.Method, f.Resource)
		}
	}
	s.CheckBooks()
	s.ExpectReconciled(dev.PayerBank, "Transfer ID,Amount,Currency\n"+strings.Join(ids[:4], ",100,KES\n")+",100,KES\n")
}

// A payer's DFSP converts only for a payee that lists its currencies.
func TestAPayeeListsItsCurrency(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := startPlayed(t, "", "")
		p.version = fspiop.V2_0
		p.say(http.MethodGet, "pinkbank", fspiop.Parties, "/MSISDN/"+dev.Payee, "")
		p.hears("/parties/MSISDN/"+dev.Payee, `"supportedCurrencies":["USD"]`)
	})
}

type shownExchange struct {
	Source, Target struct{ Amount, Currency string }
	Rate           string
	Agreed         bool
}

// awaitExchange waits until the payer is shown what a payment costs.
func (s *scheme) awaitExchange(t *testing.T, id string) shownExchange {
	t.Helper()
	last := ""
	for range 300 {
		var now struct{ Exchange *shownExchange }
		a := s.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayerBank)
		if a.JSON(t, &now); now.Exchange != nil {
			return *now.Exchange
		}
		last = a.Body
		sleep()
	}
	t.Fatalf("no exchange is shown: %s", last)
	return shownExchange{}
}
