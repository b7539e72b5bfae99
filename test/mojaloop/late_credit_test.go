package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/simhub"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const (
	credited = "green 1000.00 (held 0.00), blue 10.50"
	outsider = "27810000001" // the payer, customer of a simulated institution
)

// The payee's ledger takes so long that the scheme has given the transfer up when it credits, and the payer has the money back.
// Whatever the scheme then says, and whenever, the money is not in two places in the end: the credit is reversed, or a person decides.
func TestACreditThatLandsAfterTheExpiry(t *testing.T) {
	refusal := simhub.Fault{Method: http.MethodPut, Resource: "transfers", To: dev.PayeeBank, Error: new(true)}
	with := func(kind, delay string) *simhub.Fault {
		f := refusal
		f.Kind, f.Delay = kind, delay
		f.Count = 2 // the expiry notice, and the response to the late fulfilment
		return &f
	}
	for _, c := range []struct {
		name    string
		fault   *simhub.Fault // of the scheme's error to the payee
		forget  bool          // the scheme knows nothing of the transfer any more
		decided string        // what a person decides
		money   string
		state   string
	}{
		{"the scheme says so", nil, false, "", unpaid, "ABORTED"},
		{"it says so after it was asked", with(simhub.Late, "12s"), false, "", unpaid, "ABORTED"},
		{"it never says so, and is asked", with(simhub.Lost, ""), false, "", unpaid, "ABORTED"},
		{"it knows nothing of the transfer, and a person rules it out", with(simhub.Lost, ""), true, "rejected", unpaid, "ABORTED"},
		{"it knows nothing of the transfer, and a person finds that it counts", with(simhub.Lost, ""), true, "done", credited, "COMMITTED"},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			s := newSchemeWithoutLegs(t, nil)
			if c.fault != nil {
				s.fault(t, *c.fault)
			}
			s.Ask(http.MethodPost, "/sim/faults", `{"kind":"stall","target":"bluebank/credit","count":1,"delay":"9s"}`)
			id := s.payFromOutside(t, "8s")
			s.awaitTransfer(t, id, "ABORTED")
			if c.forget {
				s.hub.Forget(id)
			}
			awaitMoney(t, s, credited)
			if c.decided != "" {
				s.awaitShown(t, id, "IN_DOUBT")
				if a := s.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/decide", fmt.Sprintf(`{"decision":%q,"reason":"asked the scheme by phone"}`, c.decided),
					"Content-Type: application/json", "X-Operator: grace"); a.Status/100 != 2 {
					t.Fatalf("the decision: %d %s", a.Status, a.Body)
				}
			}
			awaitMoney(t, s, c.money)
			s.awaitShown(t, id, c.state)
			s.CheckBooks()
		})
	}
}

// A transfer that is answered shortly before its expiry counts when the scheme says so, and is not touched.
func TestACreditJustBeforeTheExpiry(t *testing.T) { hubtest.Test(t, testACreditJustBeforeTheExpiry) }

func testACreditJustBeforeTheExpiry(t *testing.T) {
	s := newSchemeWithoutLegs(t, nil)
	id := s.payFromOutside(t, "4s")
	s.awaitTransfer(t, id, "COMMITTED")
	s.awaitShown(t, id, "COMMITTED")
	awaitMoney(t, s, credited)
}

// decideMessage has a person decide about a message, once it waits for one, and gives what came of it.
func (s *scheme) decideMessage(t *testing.T, key, action string) string {
	t.Helper()
	var a dev.Answer
	for range 300 {
		a = s.Ask(http.MethodPost, "/api/v1/inbox/"+key+"/"+action, `{"reason":"the scheme confirms it"}`, "Content-Type: application/json")
		if a.Status == http.StatusOK && !strings.Contains(a.Body, "is not in the exception queue") {
			return a.Body
		}
		sleep()
	}
	t.Fatalf("%s: %d %s", action, a.Status, a.Body)
	return ""
}

// payFromOutside has a simulated institution pay our payee 10.50 USD by a transfer that may take so long, and gives its id.
func (s *scheme) payFromOutside(t *testing.T, life string) string {
	t.Helper()
	s.addOutside(t)
	payment, err := s.hub.Pay("pinkbank", simhub.PaymentOrder{
		Payer:  fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: outsider},
		Payee:  fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: dev.Payee},
		Amount: fspiop.Money{Amount: "10.5", Currency: "USD"}, Life: life,
	})
	if err != nil {
		t.Fatal(err)
	}
	return payment.TransferID
}

// addOutside makes pinkbank, the simulated institution, unless it is there.
func (s *scheme) addOutside(t *testing.T) {
	t.Helper()
	if s.outside {
		return
	}
	s.outside = true
	if _, err := s.hub.AddPeer(simhub.PeerOptions{FSPID: "pinkbank", Accounts: []simhub.PeerAccount{{
		PartyIDType: "MSISDN", PartyIdentifier: outsider, Balance: money.Amount{Minor: 100_000, Currency: "USD"},
	}}}); err != nil {
		t.Fatal(err)
	}
}

// awaitTransfer waits until the scheme has a transfer in a state.
func (s *scheme) awaitTransfer(t *testing.T, id, state string) {
	t.Helper()
	var now simhub.Transfer
	for range 300 {
		if now, _ = s.hub.Transfer(id); now.State == state {
			return
		}
		sleep()
	}
	t.Fatalf("the transfer is %+v at the scheme, want %s", now, state)
}

// awaitShown waits until operators see a payment in a state.
func (s *scheme) awaitShown(t *testing.T, id, state string) {
	t.Helper()
	shown := ""
	for range 300 {
		var now struct{ State string }
		a := s.Ask(http.MethodGet, "/api/v1/transfers/"+id, "")
		if shown = a.Body; a.Status == http.StatusOK {
			if a.JSON(t, &now); now.State == state {
				return
			}
		}
		sleep()
	}
	t.Errorf("operators see %s, want %s", shown, state)
}
