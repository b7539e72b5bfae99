//go:build integration || slow

package rails

import (
	"testing"
	"time"
)

func TestAReturnOnAnotherPayoutThanItsRowNamesIsABreak(t *testing.T) {
	// payTwice makes two equal payouts, and returns a statement on which the first has come back.
	payTwice := func(h *hub) (first, second, statement string) {
		deposit := h.deposit("green-shop", "50")
		first, second = h.paidOut("green-1", "10"), h.paidOut("green-shop", "10")
		var account floatAccount
		account.post(deposit, "Deposit", 50_00)
		account.post(first+":payout", "Payout", -10_00)
		account.post(second+":payout", "Payout", -10_00)
		account.post("BACK", "Return of "+first, 10_00)
		return first, second, account.statement()
	}
	expectExit := func(h *hub, first, statement string) {
		h.Reconcile("greenbank", statement, "--rail", "acme")
		h.expectAt("/api/v1/breaks?state=OPEN", `"namedOriginal":"`+first)
		h.takeOffer("return:relink")
		time.Sleep(10 * time.Second)
		h.ExpectReconciled("greenbank", statement, "--rail", "acme")
		h.expectBooks("green-1 1000.00, green-shop 40.00")
		h.expectAt("/api/v1/work/items", `"items":[]`)
	}
	withHub(t, "recorded there", setup{}, func(h *hub) {
		first, second, statement := payTwice(h)
		h.reverseDeposit(second, "BACK", "10")
		expectExit(h, first, statement)
	})
	expiring := setup{args: []string{"--engine.idempotency.retention", "1m"}}
	withHub(t, "recorded there after both have left the engine", expiring, func(h *hub) {
		first, second, statement := payTwice(h)
		time.Sleep(3 * time.Minute)
		h.reverseDeposit(second, "BACK", "10")
		expectExit(h, first, statement)
	})
	withHub(t, "moved there", setup{}, func(h *hub) {
		first, second, statement := payTwice(h)
		h.reverseDeposit(first, "BACK", "10")
		h.ExpectReconciled("greenbank", statement, "--rail", "acme")
		h.relink(second, "BACK", "10")
		expectExit(h, first, statement)
	})
	withHub(t, "moved there after both have left the engine", expiring, func(h *hub) {
		first, second, statement := payTwice(h)
		h.reverseDeposit(first, "BACK", "10")
		time.Sleep(3 * time.Minute)
		h.relink(second, "BACK", "10")
		time.Sleep(3 * time.Minute)
		expectExit(h, first, statement)
	})
	withHub(t, "moved there before both have left the engine", expiring, func(h *hub) {
		first, second, statement := payTwice(h)
		h.reverseDeposit(first, "BACK", "10")
		h.relink(second, "BACK", "10")
		time.Sleep(3 * time.Minute)
		expectExit(h, first, statement)
	})
}
