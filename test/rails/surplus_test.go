//go:build integration || slow

package rails

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const paidLate = `{"state":"done","providerReference":"LATE1"}`

func TestAReturnedWageThatItsFirstRailPaysLateIsNotFreeToRetry(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, second := startRouted(t, "")
		h.adapter.respond(rejected, rejected)
		second.respond(returned("BACK", "10"), none)
		payroll := h.postBatch("/batchtransactions", "["+strings.Replace(h.wage(), `"payeeDfspId":"acme",`, "", 1)+"]")
		h.expectAt("/api/v1/batches/"+payroll+"/failed-rows", `"outcome":"returned"`)
		id := dev.RowPaymentID("greenbank", payroll, 1)
		h.reportReturn(paidLate)
		h.expectAt("/api/v1/transfers/"+id, "once a correction")
		expectText(t, h.run("transfer", "decide", id, "done", "--reason", "test"), "The payer has got back 10.00 USD")
		h.await(id, "COMMITTED")
		h.expectNoRetry(payroll, firstRow, "with an approver")
	})
}

func TestASurplusPayoutIsABreakAtItsOwnRail(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		time.Sleep(time.Hour) // A payment at midnight may be on another day's statement.
		h, _ := startRouted(t, "")
		h.adapter.respond(rejected, rejected)
		id := h.payRouted("10")
		h.await(id, "COMMITTED")
		h.reportReturn(paidLate)
		h.expectAt("/api/v1/transfers/"+id, "paid twice")
		h.run("transfer", "decide", id, "done", "--reason", "test")
		time.Sleep(2 * time.Minute)

		var first, second floatAccount
		first.post("LATE1", "Surplus", -10_00)
		second.post("R-1", "Payout", -10_00)
		second.post("BACK1", "Came back", 10_00)
		h.Reconcile("greenbank", first.statement(), "--rail", "acme")
		h.Reconcile("greenbank", second.statement(), "--rail", "second")
		h.expectAt("/api/v1/breaks/"+h.breakOfRow("Surplus"), "an attempt of "+id, "rail:acme")
		h.book("Surplus", "write-off")

		// The hub cannot know whose money has come back, so an operator confirms that it is the payer's.
		h.approveAction(h.request("break", "book", h.breakOfRow("Came back"), "--as", "return", "--payment", id), "FAILED")
		h.book("Came back", "return --reference BACK1 --payment "+id)
		h.expectBooks("green-1 1000.00")
		h.expectAt("/api/v1/breaks?state=OPEN", `"items":[]`)
	})
}

func TestThePayerOfAReturnedPayoutThatIsPaidLatePaysOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		time.Sleep(time.Hour) // A payment at midnight may be on another day's statement.
		h, next := startRouted(t, "")
		h.adapter.respond(rejected, rejected)
		next.respond(returned("BACK", "10"), none)
		id := h.payRouted("10")
		h.expectReturns(id, "[{booked}]")
		h.expectBooks("green-1 1000.00")
		h.expectRejected(h.find("BACK"), "correct", `,"to":"write-off"`, "paid twice")
		h.reportReturn(paidLate)

		h.takeOffer("take-back:" + h.find("BACK"))
		h.run("transfer", "decide", id, "done", "--reason", "test")
		h.expectBooks("green-1 990.00")
		time.Sleep(2 * time.Minute)

		var first, second floatAccount
		first.post("LATE1", "Surplus", -10_00)
		second.post("R-1", "Payout", -10_00)
		second.post("BACK", "Came back", 10_00)
		h.Reconcile("greenbank", first.statement(), "--rail", "acme")
		h.Reconcile("greenbank", second.statement(), "--rail", "second")
		h.book("Surplus", "write-off")
		h.expectAt("/api/v1/work/items", `"items":[]`)
		h.expectJournalBalances(map[string]int{"rail:acme": -10, "rail:second": 0, "customers": 10})
		h.expectAt("/api/v1/transfers/"+id, "another attempt was paid too", "PARTLY_RETURNED")

		pushReturn(h, "reference", id+":payout", "BACK2", "10")
		h.takeOffer("undo:" + h.whereabouts(h.find("BACK")).Linked[0].TransactionID)
		h.expectBooks("green-1 1000.00")
		if _, isOffered := h.offers()["return"]; isOffered {
			t.Error("a second return of the whole amount is offered, and would fail")
		}
	})
}
