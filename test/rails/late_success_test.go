//go:build integration || slow

package rails

import (
	"testing"
	"time"
)

func TestTheLateSuccessOfACancelledPayoutOpensAnException(t *testing.T) {
	withHub(t, "and is booked", setup{}, func(h *hub) {
		id := pendingPayout(h, "P-1")
		h.adapter.respond(rejected, rejected)
		h.await(id, "ABORTED")
		green, _ := v1Clients(h)
		green.payment("POST /payments/"+id+"/cancel", "{}", `"state":"ABORTED"`)
		h.adapter.respond(done, done)
		push(h, `{"reference":"`+id+`:payout","state":"done","providerReference":"P-1"}`, 200)
		h.await(id, "COMMITTED")
		h.expectAt("/api/v1/inbox?open=true", "payment.succeeded-late", id)
		h.run("inbox", "dismiss", awaitExceptions(h, 1)[0].Key, "--reason", "test")
		awaitExceptions(h, 0)
		h.await(id, "COMMITTED")
	})
}

func TestALateSuccessStopsTheAttemptThatWaits(t *testing.T) {
	withHub(t, "for float", setup{}, func(h *hub) {
		h.adapter.respond(floatEmpty, floatEmpty)
		id := h.Begin(h.nextID(), payoutBody("acme", wallet, "10"))
		time.Sleep(2 * time.Second)
		h.expectSends(1)
		h.adapter.respond(done, done)
		push(h, `{"reference":"`+id+`:payout","state":"done","providerReference":"P-1"}`, 200)
		time.Sleep(10 * time.Minute)
		h.await(id, "COMMITTED")
		h.expectSends(1)
		h.expectBooks("green-1 990.00")
	})
}
