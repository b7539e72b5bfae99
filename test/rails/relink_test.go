//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

// paidOut makes a payout from an account, and waits until the operations store has it.
func (h *hub) paidOut(account, amount string) string {
	h.t.Helper()
	payer := accountParty(account)
	if account == "green-1" { // Its only alias is its phone number.
		payer = `{"type":"MSISDN","id":"27710101999"}`
	}
	got := h.Ask(http.MethodPost, "/v1/payments", v1Order(payer, walletParty, amount, ""), asJSON, asGreenbank,
		"Idempotency-Key: "+h.nextID(), "Prefer: wait=8")
	var paid struct{ ID string }
	if got.JSON(h.t, &paid); !strings.Contains(got.Body, "COMMITTED") {
		h.t.Fatalf("%s cannot pay out %s: %s", account, amount, got.Body)
	}
	h.expectAt("/api/v1/transfers?state=COMMITTED", paid.ID)
	return paid.ID
}

func (h *hub) relink(id, returnID, amount string) {
	h.t.Helper()
	h.approveAction(h.awaitsApprover(id, "return", fmt.Sprintf(`,"returnId":%q,"amount":%q,"relink":true`, returnID, amount)), "DONE")
	time.Sleep(10 * time.Second)
}

// firstReturn returns the payment that has booked the first return of another one.
func (h *hub) firstReturn(id string) string {
	h.t.Helper()
	var shown struct {
		Details struct {
			Returns []struct{ TransactionID string }
		}
	}
	h.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(h.t, &shown)
	return shown.Details.Returns[0].TransactionID
}

func (h *hub) expectReturned(id string, want bool) {
	h.t.Helper()
	got := h.Ask(http.MethodGet, "/api/v1/transfers/"+id, "")
	if strings.Contains(got.Body, "the rail has returned") != want {
		h.t.Errorf("returned should be %v in %s", want, got.Body)
	}
}

func TestAReturnMovesFromTheWrongPayoutToTheRightOne(t *testing.T) {
	withHub(t, "and back again", setup{}, func(h *hub) {
		h.deposit("green-shop", "50")
		wrong, right := h.paidOut("green-1", "10"), h.paidOut("green-shop", "10")
		h.expectRejected(right, "return", `,"returnId":"X","relink":true`, "no other payment")
		h.reverseDeposit(wrong, "X", "10")
		h.reverseDeposit(right, "X", "10")
		h.expectRejected(right, "return", `,"returnId":"X"`, "add relink")
		h.expectRejected(right, "return", `,"returnId":"X","amount":"9","relink":true`, "has the amount 10.00")
		h.expectAt("/api/v1/work/items?kind=exceptions", "return:relink")

		h.relink(right, "X", "10")
		h.expectBooks("green-1 990.00, green-shop 50.00")
		h.expectReturned(wrong, false)
		h.expectReturned(right, true)
		h.expectAt("/api/v1/inbox?open=true", `"items":[]`)
		h.expectRejected(right, "return", `,"returnId":"X","relink":true`, "on this payment already")
		h.expectJournal(map[string]int{"rail:acme": 40, "customers": -40})

		h.relink(wrong, "X", "10")
		h.expectBooks("green-1 1000.00, green-shop 40.00")
		h.expectReturned(wrong, true)
		h.expectReturned(right, false)
	})
	withHub(t, "the wrong customer has spent it", setup{}, func(h *hub) {
		h.deposit("green-shop", "10")
		wrong, right := h.paidOut("green-shop", "10"), h.paidOut("green-1", "10")
		h.reverseDeposit(wrong, "X", "10")
		h.paidOut("green-shop", "4")
		h.relink(right, "X", "10")
		h.expectBooks("green-1 1000.00")
		h.expectAt("/api/v1/receivables", `"owed":{"amount":"4.00"`)
		h.expectMoney(wrong, "green-shop owes 4.00")
		h.expectJournal(map[string]int{"rail:acme": -4, "receivables": 4, "customers": 0})
	})
	withHub(t, "the right payout has it under another id", setup{}, func(h *hub) {
		h.deposit("green-shop", "50")
		wrong, right := h.paidOut("green-1", "10"), h.paidOut("green-shop", "10")
		h.reverseDeposit(wrong, "X", "10")
		h.reverseDeposit(right, "Y", "10")
		h.expectRejected(right, "return", `,"returnId":"X","relink":true`, "--to position")
		h.approved(h.firstReturn(right), "correct", `,"to":"position"`)
		h.relink(right, "X", "10")
		h.expectBooks("green-1 990.00, green-shop 50.00")
		h.expectReturned(wrong, false)
		h.expectReturned(right, true)
		h.expectJournal(map[string]int{"rail:acme": 40, "customers": -40})
	})
	withHub(t, "its id stays taken after the retention", setup{args: []string{"--engine.idempotency.retention", "1m"}}, func(h *hub) {
		h.deposit("green-shop", "50")
		wrong, right := h.paidOut("green-1", "10"), h.paidOut("green-shop", "10")
		h.reverseDeposit(wrong, "X", "10")
		time.Sleep(3 * time.Minute)
		h.reverseDeposit(right, "X", "10")
		h.expectReturned(right, false)
		h.relink(right, "X", "10")
		h.expectBooks("green-1 990.00, green-shop 50.00")
		h.expectReturned(right, true)
	})
	withHub(t, "both have left the engine", setup{args: []string{"--engine.idempotency.retention", "1m"}}, func(h *hub) {
		h.deposit("green-shop", "50")
		wrong, right := h.paidOut("green-1", "10"), h.paidOut("green-shop", "10")
		h.reverseDeposit(wrong, "X", "10")
		time.Sleep(3 * time.Minute)
		h.relink(right, "X", "10")
		h.expectBooks("green-1 990.00, green-shop 50.00")
		h.expectReturned(wrong, false)
		h.expectReturned(right, true)
	})
}

func TestAReversalMovesFromTheWrongDepositToTheRightOne(t *testing.T) {
	withHub(t, "and the first is then reversed too", setup{}, func(h *hub) {
		wrong, right := h.deposit("green-1", "30"), h.deposit("green-shop", "30")
		h.paidOut("green-shop", "5")
		h.reverseDeposit(wrong, "X", "30")
		h.relink(right, "X", "30")
		h.expectBooks("green-1 1030.00")
		h.expectMoney(wrong, "green-1 has 30.00")
		h.expectMoney(right, "green-shop owes 5.00")
		h.expectReturned(wrong, false)
		h.expectJournal(map[string]int{"rail:acme": 25, "receivables": 5, "customers": -30})

		h.reverseDeposit(wrong, "Y", "30")
		h.reverseDeposit(wrong, "Y", "30") // It exceeds the deposit's own remainder, so an operator confirms it.
		h.expectBooks("green-1 1000.00")
		h.expectMoney(wrong, "")
	})
}

func TestAReturnedRefundIsRepeatedFromItsReturn(t *testing.T) {
	withHub(t, "once", setup{}, func(h *hub) {
		deposit := h.deposit("green-shop", "30")
		h.deposit("green-shop", "100")
		h.onPayment(deposit, "refund", "")
		time.Sleep(5 * time.Second)
		refund := h.whereabouts(deposit).Linked[0].TransactionID
		h.reverseDeposit(refund, "X", "30")
		h.expectBooks("green-1 1000.00, green-shop 130.00")
		h.expectMoney(deposit, "green-shop has 30.00")
		h.expectRejected(deposit, "refund", "", "0.00 USD is left to refund")

		back := h.firstReturn(refund)
		h.onPayment(back, "refund", "")
		h.expectBooks("green-1 1000.00, green-shop 100.00")
		h.expectSends(2)
		h.expectRejected(back, "refund", "", "0.00 USD is left to refund")
	})
}

func TestAReceivableIsRecoveredFromSuspense(t *testing.T) {
	withHub(t, "as far as either goes", setup{}, func(h *hub) {
		deposit, reversal := h.spentAndReversed("30")
		small, large := h.deposit("typo", "10"), h.deposit("typo", "50")
		h.expectRejected(reversal, "recover", `,"from":"`+deposit+`"`, "has no USD in")
		h.expectRejected(reversal, "recover", `,"from":"`+small+`","amount":"11"`, "only 10.00 USD left")
		h.approved(reversal, "recover", `,"from":"`+small+`"`)
		h.expectMoney(deposit, "green-shop owes 20.00")
		h.expectRejected(small, "assign", `,"account":"green-1"`, "left in suspense")
		h.approved(reversal, "recover", `,"from":"`+large+`"`)
		h.expectAt("/api/v1/receivables", `"items":[]`)
		h.expectAt("/api/v1/suspense", `"remaining":{"amount":"30.00"`)
		h.expectJournal(map[string]int{"rail:acme": 60, "receivables": 0, "suspense": -30, "customers": -30})
	})
}

func TestMovingAReturnAgainstItsRailsReportHasAWarning(t *testing.T) {
	withHub(t, "and moving an operator's has none", setup{}, func(h *hub) {
		named, other := h.paidOut("green-1", "10"), h.paidOut("green-1", "10")
		pushReturn(h, "reference", named+":payout", "RAIL", "4")
		h.reverseDeposit(named, "TYPED", "5")
		for id, amount := range map[string]string{"RAIL": "4", "TYPED": "5"} {
			preview := h.onPayment(other, "return?dryRun=true", fmt.Sprintf(`,"returnId":%q,"amount":%q,"relink":true`, id, amount))
			if preview.Status != http.StatusOK || strings.Contains(preview.Body, "reported-there") != (id == "RAIL") {
				h.t.Errorf("the preview for %s is %d %s", id, preview.Status, preview.Body)
			}
		}
	})
}

func TestAReversalFollowsMoneyThatHasPaidADebt(t *testing.T) {
	withHub(t, "to the debtor", setup{}, func(h *hub) {
		_, reversal := h.spentAndReversed("30")
		paid := h.deposit("typo", "10")
		recovery := h.approved(reversal, "recover", `,"from":"`+paid+`"`)
		h.reverseDeposit(paid, "AGAIN", "10")
		h.expectMoney(paid, "green-shop owes 10.00")
		h.expectRejected(recovery, "correct", `,"to":"source"`, "nothing is left")
		h.expectJournal(map[string]int{"rail:acme": 0, "receivables": 30, "suspense": 0, "customers": -30})
	})
	withHub(t, "and back to suspense", setup{}, func(h *hub) {
		_, reversal := h.spentAndReversed("30")
		paid := h.deposit("typo", "10")
		undoing := h.approved(h.approved(reversal, "recover", `,"from":"`+paid+`"`), "correct", `,"to":"source"`)
		if held := h.whereabouts(paid).Held; len(held) != 1 || held[0].TransactionID != undoing {
			h.t.Errorf("the money is shown in %+v", held)
		}
		h.awaitOffer("assign")
		h.awaitOffer("refund")
		h.reverseDeposit(paid, "AGAIN", "10")
		h.expectJournal(map[string]int{"rail:acme": 0, "receivables": 30, "suspense": 0, "customers": -30})
		h.expectAt("/api/v1/suspense", `"items":[]`)
	})
	withHub(t, "and to the debt again", setup{}, func(h *hub) {
		_, reversal := h.spentAndReversed("30")
		paid := h.deposit("typo", "10")
		undoing := h.approved(h.approved(reversal, "recover", `,"from":"`+paid+`"`), "correct", `,"to":"source"`)
		h.approved(undoing, "recover", `,"from":"`+undoing+`","amount":"4"`)
		h.expectAt("/api/v1/suspense", `"remaining":{"amount":"6.00"`)
		h.onPayment(undoing, "assign", `,"account":"green-1","amount":"1"`)
		h.expectAt("/api/v1/suspense", `"remaining":{"amount":"5.00"`)
		h.approved(undoing, "recover", `,"from":"`+undoing+`"`)
		h.expectAt("/api/v1/suspense", `"items":[]`)
		h.expectJournal(map[string]int{"rail:acme": 10, "receivables": 21, "suspense": 0, "customers": -31})
	})
}

func TestADepositIsReversedAfterAWrongReversalHasMovedAway(t *testing.T) {
	withHub(t, "with its fee in proportion", setup{tenant: ", hooks: {payee: {fees: {decision: tariff}}}"}, func(h *hub) {
		deploy(h, table(h.t, "tariff", "role", `"payer"`, "0", "10"))
		wrong, right := h.deposit("green-shop", "100"), h.deposit("green-1", "100")
		h.reverseDeposit(wrong, "X", "100")
		h.relink(right, "X", "100")
		h.expectBooks("green-1 1000.00, green-fees 10.00, green-shop 90.00")
		h.reverseDeposit(wrong, "BACK-1", "33.33")
		h.expectBooks("green-1 1000.00, green-fees 6.67, green-shop 60.00")
		h.reverseDeposit(wrong, "BACK-2", "66.67")
		h.expectBooks("green-1 1000.00")
		h.expectAt("/api/v1/work/items", `"items":[]`)
	})
}

func TestAReturnWhoseIDAnUndoHasTakenIsBookedOnceItIsConfirmed(t *testing.T) {
	withHub(t, "and its exception closes", setup{}, func(h *hub) {
		payout := h.paidOut("green-1", "10")
		h.reverseDeposit(payout, "X", "10")
		h.approved(h.firstReturn(payout), "correct", `,"to":"source"`)
		h.reverseDeposit(payout, "X", "4")
		h.expectAt("/api/v1/work/items?kind=exceptions", `"id":"return"`)
		h.reverseDeposit(payout, "X", "4")
		h.expectBooks("green-1 994.00")
		h.expectAt("/api/v1/inbox?open=true", `"items":[]`)
	})
}
