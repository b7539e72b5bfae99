//go:build integration || slow

package mojaloop

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// withQuirks runs a test in both formats, on a switch with the deviations of Mojaloop's services. pinkbank behaves like the reference SDK.
// payhub must need no operator, and accept every message except a bulk's errors, which are invalid.
func withQuirks(t *testing.T, test func(*testing.T, *scheme)) {
	for _, format := range []string{"fspiop", "iso20022"} {
		hubtest.Run(t, format, func(t *testing.T) {
			s := newScheme(t, map[string]any{"format": format, "version": "2.0"}, nil)
			account := simhub.PeerAccount{PartyIDType: "MSISDN", PartyIdentifier: outsider, Balance: money.Amount{Minor: 100_00, Currency: "USD"}}
			peer := simhub.PeerOptions{FSPID: "pinkbank", SDK: true, Version: "2.0", Accounts: []simhub.PeerAccount{account}}
			if _, err := s.hub.AddPeer(peer); err != nil {
				t.Fatal(err)
			}
			s.outside = true
			s.fault(t, simhub.Fault{Kind: simhub.Quirks, Share: 1})
			test(t, s)
			s.expectExceptions(t, 0)
			s.CheckBooks()
			for _, e := range s.hub.Trace().Events(0) {
				if e.What == "failed" && !isBulkError(e) {
					t.Errorf("payhub rejected a message: %s", e)
				}
			}
		})
	}
}

func isBulkError(e simhub.Event) bool {
	return strings.HasPrefix(e.Path, "/bulkTransfers/") && strings.HasSuffix(e.Path, "/error")
}

// expectDelivered looks for a message in the switch's trace. code is that of the recipient's rejection, or empty.
func expectDelivered(t *testing.T, s *scheme, to, path, code string) {
	t.Helper()
	events := s.hub.Trace().Events(0)
	if !slices.ContainsFunc(events, func(e simhub.Event) bool {
		return [...]string{e.What, e.To, e.Path, e.Code} == [...]string{"delivered", to, path, code}
	}) {
		t.Errorf("%s did not get %s: %v", to, path, events)
	}
}

func TestAPaymentOfTheSDKIsCreditedAndRefunded(t *testing.T) {
	withQuirks(t, func(t *testing.T, s *scheme) {
		id := s.payFromOutside(t, "30s")
		if len(id) != 26 {
			t.Errorf("%s is not a ULID", id)
		}
		s.awaitShown(t, id, "COMMITTED")
		awaitMoney(t, s, "green 1000.00 (held 0.00), blue 10.50")
		s.Ask(http.MethodPost, "/channel/transfer/"+id+"/refund", `{}`, asBlue("refund")...)
		awaitMoney(t, s, unpaid)
	})
}

func TestABulkWhoseFulfilmentTheSwitchLosesIsCreditedInPart(t *testing.T) {
	withQuirks(t, func(t *testing.T, s *scheme) {
		s.fault(t, simhub.Fault{Kind: simhub.LostFulfilment, Amount: "2", Share: 1})
		parts, err := s.hub.PayBulk("pinkbank", []simhub.PaymentOrder{order(dev.Payee, "1"), order(dev.Payee, "2"), order(dev.Payee, "4")})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(30 * time.Second)
		s.awaitPayment(t, parts[1].TransferID, simhub.PaymentFailed, fspiop.CodeTransferExpired)
		s.awaitShown(t, parts[1].TransferID, "ABORTED")
		awaitMoney(t, s, "green 1000.00 (held 0.00), blue 5.00")
	})
}

func TestTheExpiryOfABulkThatNeverArrivedNeedsNoOperator(t *testing.T) {
	withQuirks(t, func(t *testing.T, s *scheme) {
		s.faultFirst(t, simhub.Fault{Kind: simhub.Lost, Method: http.MethodPost, Resource: "bulkTransfers", Count: 1})
		parts, err := s.hub.PayBulk("pinkbank", []simhub.PaymentOrder{order(dev.Payee, "1")})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(30 * time.Second)
		s.awaitPayment(t, parts[0].TransferID, simhub.PaymentFailed, fspiop.CodeTransferExpired)
		awaitMoney(t, s, unpaid)
	})
}

func TestALateBulkEndsThoughTheSwitchsErrorIsInvalid(t *testing.T) {
	withQuirks(t, func(t *testing.T, s *scheme) {
		s.faultFirst(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPost, Resource: "bulkTransfers", Count: 1, Delay: "35s"})
		if _, err := s.hub.PayBulk("pinkbank", []simhub.PaymentOrder{order(dev.Payee, "1")}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		invalid := func(e simhub.Event) bool { return isBulkError(e) && e.Code == fspiop.CodeValidation }
		if events := s.hub.Trace().Events(0); !slices.ContainsFunc(events, invalid) {
			t.Errorf("no error was rejected: %v", events)
		}
		s.awaitEnded(t, "payment-collection")
		awaitMoney(t, s, unpaid)
	})
}

// faultFirst adds a fault ahead of the others, because only the first one that matches applies.
func (s *scheme) faultFirst(t *testing.T, f simhub.Fault) {
	t.Helper()
	f.ID = "first"
	if err := s.hub.Faults().Replace(slices.Insert(s.hub.Faults().List(), 0, f)); err != nil {
		t.Fatal(err)
	}
}

func TestTheSwitchConfirmsOurRejection(t *testing.T) {
	withQuirks(t, func(t *testing.T, s *scheme) {
		s.faultFirst(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPost, Resource: "transfers", Count: 1, Delay: "301s"})
		id := s.payFromOutside(t, "10m")
		time.Sleep(305 * time.Second) // the quote expires
		expectDelivered(t, s, dev.PayeeBank, "/transfers/"+id+"/error", "")
		awaitMoney(t, s, unpaid)
	})
}

func TestARequestToPayIsPaidThoughTheSDKRejectsItsQuery(t *testing.T) {
	withQuirks(t, func(t *testing.T, s *scheme) {
		s.faultFirst(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPost, Resource: "transactionRequests", Count: 1, Delay: "70s"})
		body := strings.Replace(dev.TransferBody("10.50", "USD"), dev.Payer, outsider, 1)
		var created struct{ TransactionID string }
		s.Ask(http.MethodPost, "/channel/transactionRequest", body, asBlue("request")...).JSON(t, &created)
		time.Sleep(75 * time.Second)
		expectDelivered(t, s, "pinkbank", "/transactionRequests/"+created.TransactionID, fspiop.CodeUnknownURI)
		awaitMoney(t, s, "green 1000.00 (held 0.00), blue 10.50")
		testkit.Contains(t, "COMMITTED", func() string {
			return s.Ask(http.MethodGet, "/channel/transfer/"+created.TransactionID, "", asBlue("status")...).Body
		})
	})
}
