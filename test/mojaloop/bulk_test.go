//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const stranger = "27810000099" // the scheme believes that it is a customer of the payee's institution

// Many payments that arrive as one are each credited once, whatever the scheme does to the messages about them; those that cannot be are
// refused one by one.
func TestABulkArrives(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) { testABulkArrives(t, newScheme(t, nil, nil)) })
}

func testABulkArrives(t *testing.T, s *scheme) {
	s.addOutside(t)
	s.hub.RegisterParty("MSISDN", stranger, "", dev.PayeeBank)
	to, from := func(f simhub.Fault) simhub.Fault { f.To = dev.PayeeBank; return f }, func(f simhub.Fault) simhub.Fault { f.From = dev.PayeeBank; return f }
	for _, f := range []simhub.Fault{
		to(simhub.Fault{Kind: simhub.Double, Method: http.MethodPost, Resource: "bulkQuotes"}),
		from(simhub.Fault{Kind: simhub.Unanswered, Method: http.MethodPut, Resource: "bulkQuotes"}),
		to(simhub.Fault{Kind: simhub.Double, Method: http.MethodPost, Resource: "bulkTransfers", Delay: "300ms"}),
		to(simhub.Fault{Kind: simhub.Late, Method: http.MethodPost, Resource: "bulkTransfers", Delay: "1s"}),
		to(simhub.Fault{Kind: simhub.Reordered, Method: http.MethodPost, Resource: "bulkTransfers", Delay: "1s"}),
		from(simhub.Fault{Kind: simhub.Unanswered, Method: http.MethodPut, Resource: "bulkTransfers"}),
		from(simhub.Fault{Kind: simhub.Unavailable, Method: http.MethodPut, Resource: "bulkTransfers"}),
		to(simhub.Fault{Kind: simhub.Lost, Method: http.MethodPut, Resource: "bulkTransfers"}),
		to(simhub.Fault{Kind: simhub.Double, Method: http.MethodPut, Resource: "bulkTransfers"}),
	} {
		s.fault(t, f)
	}
	var ids []string
	const bulks = 5
	for range bulks {
		payments, err := s.hub.PayBulk("pinkbank", []simhub.PaymentOrder{order(dev.Payee, "10.5"), order(stranger, "1"), order(dev.Payee, "2")})
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range payments {
			ids = append(ids, p.TransferID)
		}
	}
	for i, id := range ids {
		want, code := simhub.PaymentCommitted, ""
		if i%3 == 1 {
			want, code = simhub.PaymentFailed, fspiop.CodePartyNotFound
		}
		s.awaitPayment(t, id, want, code)
	}
	awaitMoney(t, s, fmt.Sprintf("green 1000.00 (held 0.00), blue %.2f", bulks*12.5))
	for _, f := range s.hub.Faults().List() {
		if f.Hit == 0 {
			t.Errorf("the fault %s of %s %s hit nothing", f.Kind, f.Method, f.Resource)
		}
	}
	s.CheckBooks()
}

// A bulk whose answer the scheme takes too late is given up by it, and nothing is credited.
func TestABulkIsAnsweredTooLate(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) { testALateBulk(t, newScheme(t, nil, nil), "payment-collection") })
}

func testALateBulk(t *testing.T, s *scheme, flow string) {
	s.addOutside(t)
	s.fault(t, simhub.Fault{Kind: simhub.Unavailable, Method: http.MethodPut, Resource: "bulkTransfers", From: dev.PayeeBank, Share: 1})
	late := order(dev.Payee, "10.5")
	late.Life = "1500ms"
	payments, err := s.hub.PayBulk("pinkbank", []simhub.PaymentOrder{late})
	if err != nil {
		t.Fatal(err)
	}
	id := payments[0].TransferID
	s.awaitPayment(t, id, simhub.PaymentFailed, fspiop.CodeTransferExpired)
	s.hub.Faults().Remove(s.hub.Faults().List()[0].ID)
	s.awaitEnded(t, flow)
	if s.Money() != unpaid {
		t.Errorf("the money is: %s", s.Money())
	}
}

func TestThePartsOfABulkPayTheirFeeAndCanBeRefunded(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, map[string]any{
			"hooks": map[string]any{"payee": map[string]any{"fees": map[string]any{"process": "payee-fee"}}},
			"fees":  map[string]any{"accounts": map[string]any{"USD": "fees"}, "maxPercent": 50},
		}, "--flows", payeeHooks())
		s.run(t, openPayeeFeeAccount)
		s.addOutside(t)
		parts := number(t, "BULK_PARTS", 3)
		payments, err := s.hub.PayBulk("pinkbank", slices.Repeat([]simhub.PaymentOrder{order(dev.Payee, "3")}, parts))
		if err != nil {
			t.Fatal(err)
		}
		s.awaitPayment(t, payments[0].TransferID, simhub.PaymentCommitted, "")
		awaitMoney(t, s, fmt.Sprintf("green 1000.00 (held 0.00), blue %d.00", 2*parts))
		s.awaitShown(t, payments[0].TransferID, "COMMITTED")
		s.Ask(http.MethodPost, "/channel/transfer/"+payments[0].TransferID+"/refund", `{"returnFees":true}`, asBlue("refund")...)
		s.awaitEnded(t, "payment-payout")
		awaitMoney(t, s, fmt.Sprintf("green 1000.00 (held 0.00), blue %d.00", 2*parts-2))
		s.expectOnlyLegs(t)
		s.CheckBooks()
	})
}

// The account is blocked between the fulfilment and the switch's commit.
func TestAPartOfABulkThatCannotBeCreditedGoesToSuspense(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, map[string]any{"suspenseAccounts": map[string]any{"USD": "suspense"}})
		s.run(t, "account open suspense --tenant bluebank --holder Suspense --currency USD --alias ACCOUNT_ID:suspense --reason test")
		s.addOutside(t)
		s.front.status.Store(http.StatusBadRequest)
		if _, err := s.hub.PayBulk("pinkbank", []simhub.PaymentOrder{order(dev.Payee, "10.5")}); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the fulfilment is sent", func() bool { return len(s.front.fulfilments()) > 0 })
		s.run(t, "account block blue-1 --tenant bluebank --reason test")
		s.front.status.Store(0)
		testkit.Contains(t, "10.50", func() string {
			_, out, errs := s.Command("account", "list", "--tenant", dev.PayeeBank)
			return out + errs
		})
		awaitMoney(t, s, unpaid)
		s.CheckBooks()
	})
}

// awaitEnded waits until an instance of a flow has come to its end.
func (s *scheme) awaitEnded(t *testing.T, processID string) {
	t.Helper()
	shown := ""
	for range 300 {
		var found struct{ Items []any }
		a := s.Ask(http.MethodPost, "/v2/process-instances/search", fmt.Sprintf(`{"filter":{"processDefinitionId":%q,"state":"COMPLETED"}}`, processID), "Content-Type: application/json")
		if shown = a.Body; a.Status == http.StatusOK {
			if a.JSON(t, &found); len(found.Items) > 0 {
				return
			}
		}
		sleep()
	}
	t.Fatalf("no instance of %s has ended: %s", processID, shown)
}

func order(payee, amount string) simhub.PaymentOrder {
	return simhub.PaymentOrder{
		Payer:  fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: outsider},
		Payee:  fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: payee},
		Amount: fspiop.Money{Amount: amount, Currency: "USD"}, Life: "30s",
	}
}

// awaitPayment waits until a payment from outside has ended as wanted.
func (s *scheme) awaitPayment(t *testing.T, id, state, code string) {
	t.Helper()
	var now simhub.Payment
	for range 300 {
		now, _ = s.hub.Payment("pinkbank", id)
		if now.State == state && (code == "" || now.Error != nil && now.Error.ErrorCode == code) {
			return
		}
		sleep()
	}
	t.Fatalf("the payment %s is %s %+v, want %s %s", id, now.State, now.Error, state, code)
}
