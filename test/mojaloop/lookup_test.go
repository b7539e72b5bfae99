//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func transferAt(fsp string) string {
	return strings.Replace(dev.TransferBody("10.50", "USD"), dev.Payee, dev.Payee+`","fspId":"`+fsp, 1)
}

// addNamesake gives pinkbank a customer with the identifier of bluebank's.
func addNamesake(t *testing.T, s *scheme) {
	t.Helper()
	account := simhub.PeerAccount{PartyIDType: "MSISDN", PartyIdentifier: dev.Payee, Balance: money.Amount{Currency: "USD"}}
	if _, err := s.hub.AddPeer(simhub.PeerOptions{FSPID: "pinkbank", Accounts: []simhub.PeerAccount{account}}); err != nil {
		t.Fatal(err)
	}
	s.hub.RegisterParty("MSISDN", dev.Payee, "", dev.PayeeBank)
}

func slowLookups() map[string]string {
	return map[string]string{"both name a DFSP": transferAt(dev.PayeeBank), "one relies on the oracle": dev.TransferBody("10.50", "USD")}
}

// beginConcurrentLookups starts a payment to bluebank, whose lookup gets a response of pinkbank first. It returns each payment's DFSP.
func beginConcurrentLookups(t *testing.T, s *scheme, slow string) map[string]string {
	t.Helper()
	addNamesake(t, s)
	s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodGet, Resource: "parties", To: dev.PayeeBank, Delay: "3s"})
	s.fault(t, simhub.Fault{Kind: simhub.Double, Method: http.MethodPut, Resource: "parties", To: dev.PayerBank, Delay: "1s"})
	first := s.Begin("slow", slow)
	time.Sleep(500 * time.Millisecond)
	return map[string]string{first: dev.PayeeBank, s.Begin("fast", transferAt("pinkbank")): "pinkbank"}
}

func expectPaidAt(t *testing.T, s *scheme, id, want string) {
	t.Helper()
	end, _ := s.AwaitEnd(id)
	if transfer, _ := s.hub.Transfer(id); end.TransferState != "COMMITTED" || transfer.Payee != want {
		t.Errorf("the payment to %s is %s at %q with %+v", want, end.TransferState, transfer.Payee, end.ErrorInformation)
	}
}

func TestConcurrentLookupsOfOneIdentifierPayTheRightDFSP(t *testing.T) {
	for name, slow := range slowLookups() {
		hubtest.Run(t, name, func(t *testing.T) {
			s := newScheme(t, nil, nil)
			for id, want := range beginConcurrentLookups(t, s, slow) {
				expectPaidAt(t, s, id, want)
			}
		})
	}
}

// The named lookup is a caller's, so a flow waits for its response, and the payment's lookup gets that first.
func TestAPaymentDoesNotTakeTheResponseToACallersLookup(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		addNamesake(t, s)
		s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodGet, Resource: "parties", To: dev.PayeeBank, Delay: "3s"})
		id := s.Begin("slow", dev.TransferBody("10.50", "USD"))
		time.Sleep(200 * time.Millisecond)
		s.Ask(http.MethodGet, "/v1/parties/MSISDN/"+dev.Payee+"?institution=pinkbank", "", "Platform-TenantId: "+dev.PayerBank)
		expectPaidAt(t, s, id, dev.PayeeBank)
	})
}

func TestACallersLookupDoesNotShowANamesake(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		addNamesake(t, s)
		s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodGet, Resource: "parties", To: dev.PayeeBank, Delay: "3s"})
		const path, tenant = "/v1/parties/MSISDN/" + dev.Payee, "Platform-TenantId: " + dev.PayerBank
		named := make(chan string)
		time.AfterFunc(200*time.Millisecond, func() { named <- s.Ask(http.MethodGet, path+"?institution=pinkbank", "", tenant).Body })
		if got := s.Ask(http.MethodGet, path, "", tenant); !strings.Contains(got.Body, `"institution":"`+dev.PayeeBank) {
			t.Errorf("the lookup that relies on the oracle gives %d %s", got.Status, got.Body)
		}
		if got := <-named; strings.Contains(got, dev.PayeeBank) {
			t.Errorf("the named lookup gives %s", got)
		}
	})
}

func TestAPaymentDoesNotTakeTheResponseToALookupFromBeforeARestart(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		addNamesake(t, s)
		s.fault(t, simhub.Fault{Kind: simhub.Double, Method: http.MethodPut, Resource: "parties", To: dev.PayerBank, Delay: "30s"})
		namedAt := time.Now()
		expectPaidAt(t, s, s.Begin("named", transferAt("pinkbank")), "pinkbank")
		s.restart(t, syscall.SIGTERM)
		s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodGet, Resource: "parties", To: dev.PayeeBank, Delay: "3s"})
		time.Sleep(time.Until(namedAt.Add(29500 * time.Millisecond))) // The copy arrives while the next lookup waits.
		expectPaidAt(t, s, s.Begin("unnamed", dev.TransferBody("10.50", "USD")), dev.PayeeBank)
	})
}

func TestAPaymentAfterANamedOneWaitsForTheOracle(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		till := simhub.PeerAccount{
			PartyIDType: "MSISDN", PartyIdentifier: abroad, PartySubIDOrType: "7", Balance: money.Amount{Currency: "USD"},
		}
		if _, err := s.hub.AddPeer(simhub.PeerOptions{FSPID: "pinkbank", Accounts: []simhub.PeerAccount{till}}); err != nil {
			t.Fatal(err)
		}
		for subID, want := range map[string]int{"7": http.StatusOK, "8": http.StatusNotFound, "..": http.StatusBadRequest} {
			path := "/v1/parties/MSISDN/" + abroad + "?institution=pinkbank&subId=" + subID
			if party := s.Ask(http.MethodGet, path, "", "Platform-TenantId: "+dev.PayerBank); party.Status != want {
				t.Errorf("%s gives %d %s", path, party.Status, party.Body)
			}
		}
		pay := func(key, body string) string {
			return s.Begin(key, strings.Replace(body, dev.Payee, abroad+`","partySubIdOrType":"7`, 1))
		}
		expectPaidAt(t, s, pay("named", transferAt("pinkbank")), "pinkbank")
		s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPut, Resource: "participants", Delay: "3s"})
		expectPaidAt(t, s, pay("slow", dev.TransferBody("1", "USD")), "pinkbank")

		s.fault(t, simhub.Fault{Kind: simhub.Lost, Method: http.MethodPut, Resource: "participants", Share: 1})
		if end, _ := s.AwaitEnd(pay("silent", dev.TransferBody("1", "USD"))); end.Code() != "TimeOut" {
			t.Errorf("without the oracle the payment is %s %s", end.TransferState, end.Code())
		}
	})
}

func TestASilentDFSPDoesNotDelayPaymentsToOthers(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil, "--hub.maxJobs", "2")
		addNamesake(t, s)
		s.fault(t, simhub.Fault{Kind: simhub.Lost, Method: http.MethodGet, Resource: "parties", To: "pinkbank", Share: 1})
		var stuck string
		for i := range 4 {
			stuck = s.Begin(fmt.Sprint("stuck", i), transferAt("pinkbank"))
		}
		time.Sleep(time.Second)
		s.Begin("other", transferAt(dev.PayeeBank))
		time.Sleep(8 * time.Second) // less than the timeout of one lookup
		if s.Money() != paid {
			t.Errorf("the money is: %s", s.Money())
		}
		time.Sleep(25 * time.Second)
		if end, _ := s.AwaitEnd(stuck); end.TransferState != "ABORTED" || end.Code() != "TimeOut" {
			t.Errorf("a payment to the silent DFSP is %s %s", end.TransferState, end.Code())
		}
	})
}

func TestAMistypedDFSPDoesNotDeregisterThePayee(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, map[string]any{"fxProviders": []any{}}, nil)
		if end, _ := s.AwaitEnd(s.Begin("typo", transferAt("bluebnak"))); end.Code() != "PayeeNotFound" {
			t.Errorf("the payment is %s %s", end.TransferState, end.Code())
		}
		if _, known := s.hub.PartyHolder("MSISDN", dev.Payee, ""); !known {
			t.Error("the oracle has lost the payee")
		}
	})
}

func TestAHeaderAndABatchNameTheDFSPWhateverTheOracleHas(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) { testNamedDFSP(t, newScheme(t, nil, nil)) })
}

func testNamedDFSP(t *testing.T, s *scheme) {
	addNamesake(t, s)
	for _, c := range []struct{ named, oracle, wage, books string }{
		{"pinkbank", dev.PayeeBank, "2.00", "green 997.00 (held 0.00), blue 0.00"},
		{dev.PayeeBank, "pinkbank", "3.00", "green 993.00 (held 0.00), blue 4.00"}, // It is a tenant of the hub.
	} {
		s.hub.RegisterParty("MSISDN", dev.Payee, "", c.oracle)
		s.Begin(c.named, dev.TransferBody("1.00", "USD"), "X-PayeeDFSP-ID: "+c.named)
		batch := fmt.Sprintf(`{"payments":[{"from":{"type":"MSISDN","id":%q},"to":{"type":"MSISDN","id":%q,"institution":%q},
			"amount":%q,"currency":"USD"}]}`, dev.Payer, dev.Payee, c.named, c.wage)
		header := []string{"Content-Type: application/json", "Platform-TenantId: " + dev.PayerBank, "Idempotency-Key: " + c.named}
		if a := s.Ask(http.MethodPost, "/v1/batches", batch, header...); a.Status != http.StatusCreated {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		awaitMoney(t, s, c.books)
	}
	s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPut, Resource: "participants", Delay: "3s"})
	expectPaidAt(t, s, s.Begin("unnamed", dev.TransferBody("1.00", "USD")), "pinkbank")
}
