//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

var withSuspense = setup{tenant: ", suspenseAccounts: {USD: green-shop}"}

// pushReturn reports a return of the operation that a field of the push names.
func pushReturn(h *hub, field, reference, id, amount string) {
	h.t.Helper()
	const body = `{%q:%q,"state":"returned","returnId":%q,"returnedAmount":{"amount":%q,"currency":"USD"}}`
	push(h, fmt.Sprintf(body, field, reference, id, amount), http.StatusOK)
}

// awaitExceptions returns the keys of the open exceptions, once there are so many.
func awaitExceptions(h *hub, count int) []struct{ Key string } {
	h.t.Helper()
	var open struct{ Items []struct{ Key string } }
	testkit.Eventually(h.t, fmt.Sprint(count, " exceptions are open"), func() bool {
		h.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").JSON(h.t, &open)
		return len(open.Items) == count
	})
	return open.Items
}

// withOpenReversal has 60.00 arrive in suspense, of which 10.00 are refunded before the rail takes all of it back.
func withOpenReversal(h *hub) (id string) {
	h.accepted(h.report("RCP1", `"account":"typo"`, "60.00"))
	id = h.find("RCP1")
	h.run("transfer", "refund", id, "--amount", "10", "--currency", "USD", "--reason", "test")
	h.expectBooks("green-1 1000.00, green-shop 50.00")
	pushReturn(h, "providerReference", "RCP1", "RT1", "60")
	h.expectReturns(id, "[{open}]")
	return id
}

func expectHeldForReversal(h *hub, args ...string) {
	h.t.Helper()
	if _, out, errs := h.Command(append(args, "--reason", "test")...); !strings.Contains(out+errs, "the rail has reported a reversal") {
		h.t.Errorf("%v gives %s%s", args, out, errs)
	}
}

func TestAnOpenReversalKeepsItsMoney(t *testing.T) {
	withHub(t, "until it is dismissed", withSuspense, func(h *hub) {
		id := withOpenReversal(h)
		expectText(h.t, h.run("transfer", "show", id, "--tenant", "greenbank"), `return "RT1" of 60.00 USD is open`)
		refund := []string{"transfer", "refund", id, "--amount", "50", "--currency", "USD"}
		expectHeldForReversal(h, refund...)
		expectHeldForReversal(h, "transfer", "assign", id, "--account", "green-1")
		h.expectBooks("green-1 1000.00, green-shop 50.00")

		dismissal := h.run("inbox", "dismiss", awaitExceptions(h, 1)[0].Key, "--reason", "test", "-o", "json")
		expectText(h.t, dismissal, "60.00 USD", "a refund can pay its money again")
		h.run(append(refund, "--reason", "test")...)
		h.expectBooks("green-1 1000.00")
	})
	withHub(t, "also if a refund has brought it back", withSuspense, func(h *hub) {
		h.accepted(h.report("RCP1", `"account":"typo"`, "60.00"))
		id := h.find("RCP1")
		h.run("transfer", "refund", id, "--reason", "test")
		h.reportReturn(returned("BACK", "60"))
		h.expectBooks("green-1 1000.00, green-shop 60.00")
		pushReturn(h, "providerReference", "RCP1", "RT1", "60")
		h.expectReturns(id, "[{open}]")
		expectHeldForReversal(h, "transfer", "refund", h.find("BACK"))

		h.run("transfer", "return", id, "--return-id", "RT1", "--reason", "test")
		h.expectBooks("green-1 1000.00")
		awaitExceptions(h, 0)
	})
}

func TestAReversalStopsARefundThatWaits(t *testing.T) {
	reverseWhilePaused := func(h *hub, refunded, reversed string) (id string) {
		h.accepted(h.report("RCP1", `"account":"green-1"`, "60.00"))
		id = h.find("RCP1")
		h.onRail("pause", "acme")
		h.accepted(h.post("/channel/transfer/"+id+"/refund", "refund", `{"amount":{"amount":"`+refunded+`","currency":"USD"}}`))
		time.Sleep(2 * time.Second) // on the fake clock, until the payout waits
		pushReturn(h, "providerReference", "RCP1", "RT1", reversed)
		h.onRail("resume", "acme")
		time.Sleep(time.Minute)
		return id
	}
	withHub(t, "if it needs that money", setup{}, func(h *hub) {
		id := reverseWhilePaused(h, "60", "60")
		h.expectSends(0)
		h.expectReturns(id, "[{booked}]")
		h.expectBooks("green-1 1000.00")
		h.expectAt("/api/v1/transfers.csv", ",RETURNED,")
		expectText(h.t, h.run("transfer", "list"), "RETURNED")
	})
	withHub(t, "and not if both fit", setup{}, func(h *hub) {
		reverseWhilePaused(h, "20", "40")
		h.expectSends(1)
		h.expectBooks("green-1 1000.00")
	})
	withHub(t, "also after a request without a response", setup{}, func(h *hub) {
		h.accepted(h.report("RCP1", `"account":"green-1"`, "60.00"))
		id := h.find("RCP1")
		h.adapter.respond(lost, lost)
		refund := h.accepted(h.post("/channel/transfer/"+id+"/refund", "refund", `{}`))
		h.awaitOrder()
		pushReturn(h, "providerReference", "RCP1", "RT1", "60")
		h.expectReturns(id, "[{open}]")
		sent, _ := h.adapter.seen()
		h.adapter.respond(done, none)
		h.expectAt("/api/v1/transfers?state=IN_DOUBT", "It is not sent again")
		h.run("transfer", "decide", refund, "rejected", "--reason", "test")
		time.Sleep(5 * time.Minute) // until a query has confirmed the decision
		h.run("transfer", "return", id, "--return-id", "RT1", "--reason", "test")
		h.expectBooks("green-1 1000.00")
		h.expectSends(len(sent))
	})
}

func TestAPushedReturnOfARejectedPayoutIsBooked(t *testing.T) {
	for _, by := range []string{"its rail", "an operator"} {
		withHub(t, by, setup{}, func(h *hub) {
			id := pendingPayout(h, "P-1")
			if by == "an operator" {
				h.decidePending(id, "rejected", "ABORTED")
			} else {
				h.adapter.respond(rejected, rejected)
				h.await(id, "ABORTED")
			}
			h.adapter.respond(lost, lost)
			pushReturn(h, "reference", id+":payout", "RT1", "10")
			h.expectReturns(id, "[{booked}]")
			h.expectBooks("green-1 1000.00")
		})
	}
}

// expectPassedOn checks that the reversal RT1 holds the money of a payment, and books it there.
func expectPassedOn(h *hub, holder string) {
	h.t.Helper()
	h.expectReturns(holder, "[{open}]")
	expectHeldForReversal(h, "transfer", "refund", holder)
	h.expectBooks("green-1 1000.00, green-shop 7.00")
	h.run("transfer", "return", holder, "--return-id", "RT1", "--reason", "test")
	h.expectBooks("green-1 1000.00")
}

func TestTheReversalOfADuplicateGoesToThePaymentThatHasTheMoney(t *testing.T) {
	withHub(t, "a rejected collection", setup{}, func(h *hub) {
		h.adapter.respond(rejected, rejected)
		collection := h.collect("acme", "green-shop", "7.00")
		h.await(collection, "ABORTED")
		h.accepted(h.report("R-1", `"account":"green-shop"`, "7.00"))
		holder := h.find("R-1")
		h.reportReturn(done)
		pushReturn(h, "reference", collection+":collect", "RT1", "7")
		expectPassedOn(h, holder)
		awaitExceptions(h, 0)
	})
	withHub(t, "the report of a credited row", setup{}, func(h *hub) {
		h.approveAction(h.request(creditShop(h.lostPaybill("BANK1", "Paybill"))...), "DONE")
		holder := h.find("BANK1")
		h.settle(h.accepted(h.report("NOTE1", `"account":"green-shop"`, "7.00")), "rejected", "ABORTED")
		time.Sleep(2 * time.Second) // The operations store catches up.
		pushReturn(h, "providerReference", "NOTE1", "RT1", "7")
		expectPassedOn(h, holder)
	})
	withHub(t, "a second credit that was taken back", setup{}, func(h *hub) {
		h.adapter.respond(pending, pending)
		collection := h.collect("acme", "green-shop", "7.00")
		h.accepted(h.report("RCP1", `"account":"green-shop"`, "7.00"))
		holder := h.find("RCP1")
		h.run("transfer", "decide", collection, "done", "--operation", "collect", "--reason", "test")
		h.expectBooks("green-1 1000.00, green-shop 14.00")
		h.reportReturn(`{"state":"done","providerReference":"RCP1"}`)
		h.expectAt("/api/v1/inbox?open=true", "rail.credited-twice")
		h.run("transfer", "return", collection, "--return-id", "UNDO-1", "--reason", "test")
		pushReturn(h, "providerReference", "RCP1", "RT1", "7")
		expectPassedOn(h, holder)
	})
}

func TestOneCorrectionEndsASecondCredit(t *testing.T) {
	withHub(t, "with its exception and its break", setup{}, func(h *hub) {
		h.adapter.respond(pending, pending)
		collection := h.collect("acme", "green-shop", "7.00")
		h.accepted(h.report("RCP1", `"account":"green-shop"`, "7.00"))
		h.find("RCP1")
		h.run("transfer", "decide", collection, "done", "--operation", "collect", "--reason", "test")
		h.expectBooks("green-1 1000.00, green-shop 14.00")
		h.reportReturn(`{"state":"done","providerReference":"RCP1"}`)
		h.expectAt("/api/v1/inbox?open=true", "rail.credited-twice")
		h.approved(collection, "correct", `,"to":"position"`)
		time.Sleep(2 * time.Minute)
		var account floatAccount
		account.post("RCP1", "Paybill", 7_00)
		h.ExpectReconciled("greenbank", account.statement(), "--rail", "acme")
		h.expectAt("/api/v1/work/items", `"items":[]`)
		h.expectBooks("green-1 1000.00, green-shop 7.00")
	})
}

func TestAnApproverIsShownTheRisk(t *testing.T) {
	withHub(t, "of a collection without a receipt", setup{args: makerChecker}, func(h *hub) {
		h.adapter.respond(pending, pending)
		id := h.collect("acme", "green-shop", "7.00")
		h.expectAt("/api/v1/transfers/"+id, "R-1")
		action := h.request("transfer", "decide", id, "done", "--operation", "collect")
		expectText(h.t, h.run("action", "show", action), "no receipt", "credited twice")
	})
	withHub(t, "of a confirmed return", setup{args: makerChecker}, func(h *hub) {
		id := h.payOut("10")
		h.await(id, "COMMITTED")
		h.reportReturn(returned("", "4"))
		h.reportReturn(returned("A", "4"))
		h.expectReturns(id, "[{booked} {open}]")
		action := h.request("transfer", "return", id, "--return-id", "A", "--amount", "4")
		expectText(h.t, h.run("action", "show", action), "4.00 USD are booked already", "it may be the return")
	})
}

func TestARowIsNotCreditedAfterALikeReportThatFollowedItsReconciliation(t *testing.T) {
	withHub(t, "between the request and its approval", setup{}, func(h *hub) {
		row := h.lostPaybill("BANK1", "Paybill")
		action := h.request(creditShop(row)...)
		notified := h.accepted(h.report("NOTE1", `"account":"green-shop"`, "7.00"))
		h.approveAction(action, "FAILED")
		h.expectRefusal("the row may be the payment "+notified, creditShop(row)...)
		h.expectBooks("green-1 1000.00, green-shop 7.00")
	})
}

func TestTheRefundOfAnAssignmentHasNoFee(t *testing.T) {
	const fees = ", hooks: {payer: {fees: {decision: pick}, feeAccount: green-shop}}"
	withHub(t, "under a flat tariff", setup{tenant: fees, args: decisionFile(t, "1")}, func(h *hub) {
		h.accepted(h.report("RCP1", `"account":"typo"`, "20.00"))
		id := h.find("RCP1")
		h.run("transfer", "assign", id, "--account", "green-1", "--reason", "test")
		h.run("transfer", "refund", h.lastExit(id, 1), "--reason", "test")
		pushReturn(h, "providerReference", "RCP1", "RT1", "20")
		h.expectReturns(id, "[{booked}]")
		h.expectBooks("green-1 1000.00")
	})
}
