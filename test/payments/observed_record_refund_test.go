//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestConcurrentPartialRefundsNeverExceedThePayment(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.StartWithoutLegs(t, "", "--hub.tenants", "[{id: greenbank, defaultPayee: bluebank}, {id: bluebank}]")
		p.AwaitEnd(p.Begin("so that the payee could afford more", dev.TransferBody("50.00", "USD")))
		id := p.Begin("original", dev.TransferBody("10.00", "USD"))
		p.AwaitEnd(id)
		states := make([]string, 6)
		var refunds sync.WaitGroup
		for i := range states {
			refunds.Go(func() { states[i] = refund(t, p, id, fmt.Sprint("part-", i), "3.00") })
		}
		refunds.Wait()
		if all := strings.Join(states, " "); strings.Count(all, "COMMITTED") != 3 || strings.Count(all, "ABORTED") != 3 {
			t.Errorf("six refunds of 3.00 of a payment of 10.00: %s", all)
		}
		if state := refund(t, p, id, "the rest", "1.00"); state != "COMMITTED" {
			t.Errorf("the last 1.00: %s", state)
		}
		expectMoney(t, p, money(5000))

		var shown struct {
			Amount struct{ Amount string }
			Payee  struct {
				PartyIDInfo struct{ PartyIdentifier string }
			}
			Fees    []struct{ Bearer string }
			Refunds []struct{ TransferState string }
		}
		p.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayerBank).JSON(t, &shown)
		if got := fmt.Sprint(shown); got != "{{10.00} {{"+dev.Payee+"}} [{PAYEE}] [{COMMITTED} {COMMITTED} {COMMITTED} {COMMITTED}]}" {
			t.Errorf("the status has %s", got)
		}
	})
}

func TestAnAbortedRefundIsNotBookedLateAfterAnotherWasPaid(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.StartWithoutLegs(t, "")
		p.AwaitEnd(p.Begin("so that the payee could afford more", dev.TransferBody("50.00", "USD")))
		id := p.Begin("original", dev.TransferBody("10.00", "USD"))
		p.AwaitEnd(id)
		setStanding(t, p, "greenbank/accounts/green-1", "FROZEN")
		first := refund(t, p, id, "first", "10.00")
		setStanding(t, p, "greenbank/accounts/green-1", "")
		if second := refund(t, p, id, "second", "10.00"); first != "ABORTED" || second != "COMMITTED" {
			t.Fatalf("the refunds are %s and %s", first, second)
		}
		var aborted struct {
			Items []struct{ TransactionID string }
		}
		testkit.Eventually(t, "the aborted transfer is listed", func() bool {
			p.Ask(http.MethodGet, "/api/v1/transfers?state=ABORTED", "").JSON(t, &aborted)
			return len(aborted.Items) == 1
		})
		message := lateSuccessAt(t, p, dev.PayeeBank, aborted.Items[0].TransactionID)
		expectListed(t, p, aborted.Items[0].TransactionID, "IN_DOUBT")
		a := p.Ask(http.MethodPost, "/api/v1/inbox/"+message+"/compensate", `{"reason":"the scheme says so"}`, "Content-Type: application/json")
		if !strings.Contains(a.Body, "the total would exceed the amount paid") {
			t.Errorf("booking the first refund: %d %s", a.Status, a.Body)
		}
		expectMoney(t, p, money(5000))
	})
}
