//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// What came over the scheme goes back over it: by the institution that was paid, once, and at most what came.
func TestARefundOverTheSchemeWithLegs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		testARefundOverTheScheme(t, s)
		s.expectOnlyLegs(t)
	})
}

func testARefundOverTheScheme(t *testing.T, s *scheme) {
	refund := func(id, body string) dev.Answer {
		return s.Ask(http.MethodPost, "/channel/transfer/"+id+"/refund", body, "Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: back-"+id, "Content-Type: application/json")
	}
	ends := func(answer dev.Answer, state string) {
		t.Helper()
		var created struct{ TransactionID string }
		if answer.JSON(t, &created); answer.Status != http.StatusOK {
			t.Fatalf("the refund: %d %s", answer.Status, answer.Body)
		}
		var now dev.Transfer
		for range 300 {
			s.Ask(http.MethodGet, "/channel/transfer/"+created.TransactionID, "", "Platform-TenantId: "+dev.PayeeBank).JSON(t, &now)
			if now.TransferState == state {
				return
			}
			sleep()
		}
		t.Fatalf("the refund is %+v %+v, want %s", now, now.ErrorInformation, state)
	}
	first := s.payFromOutside(t, "30s")
	awaitMoney(t, s, credited)
	ends(refund(first, `{"amount":{"amount":"4.00","currency":"USD"},"reason":"half was broken"}`), "COMMITTED")
	awaitMoney(t, s, "green 1000.00 (held 0.00), blue 6.50")
	if again := refund(first, `{}`); again.Status != http.StatusConflict {
		t.Errorf("the rest of it: %d %s", again.Status, again.Body)
	}

	second := s.payFromOutside(t, "30s")
	awaitMoney(t, s, "green 1000.00 (held 0.00), blue 17.00")
	ends(refund(second, `{"amount":{"amount":"10.51","currency":"USD"}}`), "ABORTED")

	third := s.payFromOutside(t, "30s")
	awaitMoney(t, s, "green 1000.00 (held 0.00), blue 27.50")
	a := s.Ask(http.MethodPost, "/api/v1/transfers/"+third+"/refund", fmt.Sprintf(`{"tenantId":%q,"reason":"sent to the wrong person"}`, dev.PayeeBank),
		"Content-Type: application/json", "X-Operator: grace")
	if a.Status/100 != 2 {
		t.Errorf("an operator's refund: %d %s", a.Status, a.Body)
	}
	awaitMoney(t, s, "green 1000.00 (held 0.00), blue 17.00")
	s.CheckBooks()
	s.ExpectReconciled(dev.PayeeBank, fmt.Sprintf("id,amount,currency\n%s,10.5,USD\n%s,10.5,USD\n%s,10.5,USD\n", first, second, third), "--covers", "incoming,external")
}

func TestAReturnUnderTheIDOfAnIncomingTransferCreditsNothingAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		s.addOutside(t)
		payout := s.Begin("out", strings.Replace(dev.TransferBody("10.5", "USD"), dev.Payee, outsider, 1))
		s.awaitShown(t, payout, "COMMITTED")
		back, err := s.hub.Pay("pinkbank", simhub.PaymentOrder{
			Payer:  fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: outsider},
			Payee:  fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: dev.Payer},
			Amount: fspiop.Money{Amount: "10.5", Currency: "USD"}, Life: "30s",
		})
		if err != nil {
			t.Fatal(err)
		}
		s.awaitShown(t, back.TransferID, "COMMITTED")
		for _, c := range []struct{ amount, want string }{{"4", "with that amount"}, {"10.5", `"state":"booked"`}} {
			report := fmt.Sprintf(`{"reason":"r","returnId":%q,"amount":%q}`, back.TransferID, c.amount)
			s.Ask(http.MethodPost, "/api/v1/transfers/"+payout+"/return", report, "Content-Type: application/json", "X-Operator: grace")
			time.Sleep(time.Minute)
			if got := s.Ask(http.MethodGet, "/api/v1/transfers/"+payout, "").Body; !strings.Contains(got, c.want) {
				t.Errorf("after a return of %s, want %s in %s", c.amount, c.want, got)
			}
			awaitMoney(t, s, "green 1000.00 (held 0.00), blue 0.00")
		}
		s.CheckBooks()
	})
}
