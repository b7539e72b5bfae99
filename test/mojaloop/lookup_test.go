package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/simhub"
	"github.com/payhub/payhub/flows/contract/money"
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

func TestConcurrentLookupsOfOneIdentifierPayTheRightDFSP(t *testing.T) {
	for _, c := range []struct {
		name, flows, slow string
		mayAbort          bool
	}{
		{"both name a DFSP", "", transferAt(dev.PayeeBank), false},
		{"one relies on the oracle", "", dev.TransferBody("10.50", "USD"), false},
		{"without legs", "released", transferAt(dev.PayeeBank), true},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			s := newScheme(t, nil, nil, "--hub.defaultFlows", c.flows)
			addNamesake(t, s)
			s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodGet, Resource: "parties", To: dev.PayeeBank, Delay: "3s"})
			slow := s.Begin("slow", c.slow)
			time.Sleep(500 * time.Millisecond)
			fast := s.Begin("fast", transferAt("pinkbank"))
			for id, want := range map[string]string{slow: dev.PayeeBank, fast: "pinkbank"} {
				end, _ := s.AwaitEnd(id)
				transfer, sent := s.hub.Transfer(id)
				if c.mayAbort && !sent {
					continue
				}
				if end.TransferState != "COMMITTED" || transfer.Payee != want {
					t.Errorf("the payment to %s is %s at %q", want, end.TransferState, transfer.Payee)
				}
			}
		})
	}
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
	for _, c := range []struct{ named, oracle, blue string }{
		{"pinkbank", dev.PayeeBank, "0.00"},
		{dev.PayeeBank, "pinkbank", "3.00"}, // It is a tenant of the hub, and the default payee.
	} {
		hubtest.Run(t, c.named, func(t *testing.T) {
			s := newScheme(t, nil, nil)
			addNamesake(t, s)
			s.hub.RegisterParty("MSISDN", dev.Payee, "", c.oracle)
			s.Begin("header", dev.TransferBody("1.00", "USD"), "X-PayeeDFSP-ID: "+c.named)
			batch := fmt.Sprintf(`{"payments":[{"from":{"type":"MSISDN","id":%q},"to":{"type":"MSISDN","id":%q,"institution":%q},
				"amount":"2.00","currency":"USD"}]}`, dev.Payer, dev.Payee, c.named)
			header := []string{"Content-Type: application/json", "Platform-TenantId: " + dev.PayerBank, "Idempotency-Key: batch"}
			if a := s.Ask(http.MethodPost, "/v1/batches", batch, header...); a.Status != http.StatusCreated {
				t.Fatalf("%d %s", a.Status, a.Body)
			}
			awaitMoney(t, s, "green 997.00 (held 0.00), blue "+c.blue)
		})
	}
}
