//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

const (
	paid   = "green 989.50 (held 0.00), blue 10.50"
	unpaid = "green 1000.00 (held 0.00), blue 0.00"
	doubt  = "green 1000.00 (held 10.50), blue 10.50"

	credited = "green 1000.00 (held 0.00), blue 10.50"
	outsider = "27810000001" // the payer, customer of a simulated institution
)

// awaitMoney waits until both ledgers say so: a payee that reserved credits after the payer knows.
func awaitMoney(t *testing.T, s *scheme, want string) {
	t.Helper()
	for range 100 {
		if s.Money() == want {
			return
		}
		sleep()
	}
	t.Errorf("the money is: %s, want %s", s.Money(), want)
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

// doubtful starts a payment that hears nothing of its transfer, which ends in a state at the scheme. It returns the fault's id too.
func (s *scheme) doubtful(t *testing.T, state string) (id, silence string) {
	t.Helper()
	if state == "ABORTED" {
		s.fault(t, simhub.Fault{Kind: simhub.Expired, Method: http.MethodPost, Resource: "transfers", From: dev.PayerBank, Delay: "0s"})
	}
	s.fault(t, simhub.Fault{ID: "silence", Kind: simhub.Lost, Method: http.MethodPut, Resource: "transfers", To: dev.PayerBank, Share: 1})
	id = s.Begin("doubtful", dev.TransferBody("10.50", "USD"))
	s.awaitTransfer(t, id, state)
	return id, "silence"
}

func (s *scheme) client(t *testing.T) *sdk.Client {
	t.Helper()
	client, err := hubtest.Dial(s.Addresses.GRPC)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return client
}

func (s *scheme) exceptions(t *testing.T) []ops.Inbound {
	t.Helper()
	var queue struct{ Items []ops.Inbound }
	s.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").JSON(t, &queue)
	return queue.Items
}

func (s *scheme) expectExceptions(t *testing.T, want int) {
	t.Helper()
	time.Sleep(65 * time.Second) // longer than a callback is buffered
	if open := s.exceptions(t); len(open) != want {
		t.Errorf("want %d messages in the exception queue, which has %+v", want, open)
	}
}

// expectOnlyLegs checks that payments have run, and none of them in a flow without legs.
func (s *scheme) expectOnlyLegs(t *testing.T) {
	t.Helper()
	s.awaitEnded(t, "payment-payout")
	for _, flow := range []string{retiredflows.MojaloopTransfer, retiredflows.MojaloopIncomingTransfer} {
		filter := fmt.Sprintf(`{"filter":{"processDefinitionId":%q}}`, flow)
		a := s.Ask(http.MethodPost, "/v2/process-instances/search", filter, "Content-Type: application/json")
		if !strings.Contains(a.Body, `"items":[]`) {
			t.Errorf("the instances of %s: %s", flow, a.Body)
		}
	}
}
