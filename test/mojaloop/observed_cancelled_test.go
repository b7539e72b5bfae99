//go:build integration || slow

package mojaloop

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// An operator cancels a payment that has heard nothing of its transfer. What the scheme says about that, when it is asked, decides about the
// hold, and both ledgers agree in the end.
func TestTheHoldOfACancelledPayment(t *testing.T) {
	for _, c := range []struct {
		name    string
		expired bool // at the scheme
		at      string
		money   string
	}{
		{"the scheme committed the transfer", false, "COMMITTED", paid},
		{"the scheme aborted the transfer", true, "ABORTED", unpaid},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			s := newSchemeWithoutLegs(t, map[string]any{"reserve": true})
			if c.expired { // at once: a payee answers within milliseconds
				s.fault(t, simhub.Fault{Kind: simhub.Expired, Method: http.MethodPost, Resource: "transfers", From: dev.PayerBank, Delay: "0s"})
			}
			silence, err := s.hub.Faults().Add(simhub.Fault{Kind: simhub.Lost, Method: http.MethodPut, Resource: "transfers", To: dev.PayerBank, Share: 1})
			if err != nil {
				t.Fatal(err)
			}
			told := make(chan string, 16)
			caller := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				var event dev.Transfer
				if err := json.NewDecoder(r.Body).Decode(&event); err != nil {
					t.Error(err)
				}
				told <- event.TransferState
			}))
			id := s.Begin("cancelled", dev.TransferBody("10.50", "USD"), "X-CallbackURL: "+caller.URL)
			s.awaitTransfer(t, id, c.at)
			s.cancel(t, id)
			if !s.hub.Faults().Remove(silence.ID) {
				t.Fatal("the scheme was not silent")
			}
			awaitTold(t, told, "RESERVED") // in doubt
			s.checkHold(t, id)
			awaitMoney(t, s, c.money)
			s.awaitShown(t, id, c.at)
			s.Await(id, func(t dev.Transfer) bool { return t.TransferState == c.at })
			awaitTold(t, told, c.at)
			s.CheckBooks()
		})
	}
}

// awaitTold waits until a caller is called back with a state; it may hear of an earlier one again before.
func awaitTold(t *testing.T, told <-chan string, state string) {
	t.Helper()
	for deadline := time.After(time.Minute); ; {
		select {
		case heard := <-told:
			if heard == state {
				return
			}
		case <-deadline:
			t.Fatalf("the caller is not told %s", state)
		}
	}
}

// cancel ends a payment as an operator does.
func (s *scheme) cancel(t *testing.T, id string) {
	t.Helper()
	s.awaitShown(t, id, "RESERVED")
	var shown struct{ ProcessInstanceKey string }
	s.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(t, &shown)
	if a := s.Ask(http.MethodPost, "/api/v1/instances/"+shown.ProcessInstanceKey+"/cancel", `{"reason":"a test"}`, "Content-Type: application/json", "X-Operator: grace"); a.Status/100 != 2 {
		t.Fatalf("cancelling: %d %s", a.Status, a.Body)
	}
	s.awaitShown(t, id, "IN_DOUBT")
}

// checkHold starts what the reaper starts for a hold that is there for an hour.
func (s *scheme) checkHold(t *testing.T, id string) {
	t.Helper()
	// A callback without any latency can overtake the check's subscription. The check then queries again a minute later.
	s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPut, Resource: "transfers", To: dev.PayerBank, Delay: "100ms"})
	start, err := json.Marshal(contract.HoldCheckStart{
		Tenant: dev.PayerBank, TransactionID: id, RetryDelay: 1,
		Forgotten: contract.ForgottenHold{HoldKey: contract.Key(id, contract.OpHold), ReleaseKey: contract.Key(id, contract.OpRelease)},
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := enginepb.NewEngineClient(s.Dial()).CreateOnce(t.Context(), &enginepb.CreateOnceRequest{
		TenantId: dev.PayerBank, Api: contract.APIHoldCheck, IdempotencyKey: fmt.Sprint(id, ":hold"), BodyHash: []byte{1}, BpmnProcessId: flows.HoldCheck, Version: -1,
		Variables: string(start),
	}); err != nil {
		t.Fatal(err)
	}
}
