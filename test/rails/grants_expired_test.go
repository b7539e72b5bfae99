//go:build integration || slow

package rails

import (
	"net/http"
	"testing"
	"time"
)

func TestATakeBackThatTheRetentionPreventsCallsAnOperator(t *testing.T) {
	short := []string{"--engine.idempotency.retention", "25h", "--operations.retention", "1h"}
	withHub(t, "a refund ends after its parent is deleted", setup{tenant: giftSettings, args: short}, func(h *hub) {
		openCustomer(h, "greenbank", "promotions", "27710100001")
		openCustomer(h, "greenbank", "ann", "27710100002")
		deploy(h, flowOf(h.t, "deposit", callOf("payment-incoming"), moneyTask("start", giftStart)))
		h.run("account", "fund", "promotions", "--tenant", "greenbank", "--amount", "100", "--currency", "USD",
			"--reference", "opening", "--reason", "r", "--watch")
		deposit := h.deposit("ann", "20")
		h.expectBooks("ann 25.00, green-1 1000.00, promotions 95.00")
		h.adapter.respond(pending, pending)
		refund := h.Ask(http.MethodPost, "/v1/payments/"+deposit+"/refunds", "{}", asJSON, asGreenbank, "Idempotency-Key: refund")
		if refund.Status != http.StatusCreated {
			h.t.Fatalf("the refund gets %d %s", refund.Status, refund.Body)
		}
		h.awaitOrder()
		h.pause(27 * time.Hour)
		time.Sleep(3 * time.Minute)
		if got := h.Ask(http.MethodGet, "/v1/payments/"+deposit, "", asGreenbank); got.Status != http.StatusNotFound {
			h.t.Fatalf("the parent is still there: %s", got.Body)
		}
		h.adapter.respond(done, done)
		h.pause(2 * time.Hour) // The next query is then due.
		h.expectAt("/api/v1/work/items", "grant.not-taken-back")
		h.expectAt("/api/v1/inbox?open=true", "grant.not-taken-back")
		h.expectBooks("ann 5.00, green-1 1000.00, promotions 95.00")
	})
}
