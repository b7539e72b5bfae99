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

// failByDecision returns a payout that an operator has rejected while its rail does not respond.
func failByDecision(h *hub) (id string) {
	h.adapter.respond(lost, lost)
	id = h.payOut("10")
	time.Sleep(10 * time.Minute)
	h.expectAt("/api/v1/transfers/"+id, `"state":"IN_DOUBT"`)
	h.decidePending(id, "rejected", "ABORTED")
	time.Sleep(time.Minute)
	return id
}

func TestEveryLateSuccessOpensAnException(t *testing.T) {
	for name, fail := range map[string]func(*hub) string{
		"after an operator's decision": failByDecision,
		"after a rejection": func(h *hub) string {
			id := pendingPayout(h, "P-1")
			h.adapter.respond(rejected, rejected)
			return id
		},
		"after a decided success that the rail has denied": func(h *hub) string {
			id := pendingPayout(h, "P-1")
			h.decidePending(id, "done", "COMMITTED")
			h.adapter.respond(rejected, rejected)
			return id
		},
	} {
		withHub(t, name, setup{}, func(h *hub) {
			id := fail(h)
			h.await(id, "ABORTED")
			h.adapter.respond(done, done)
			push(h, `{"reference":"`+id+`:payout","state":"done","providerReference":"P-1"}`, 200)
			h.await(id, "COMMITTED")
			h.expectAt("/api/v1/work/items?kind=exceptions", "payment.succeeded-late", id)
			h.expectBooks("green-1 990.00")
		})
	}
}

func TestOnlyAPaymentThatIsCertainlyUnpaidIsVoid(t *testing.T) {
	withHub(t, "in the API and its events", setup{}, func(h *hub) {
		green, blue := v1Clients(h)
		expectVoid := func(id string, want bool) {
			h.t.Helper()
			time.Sleep(5 * time.Second) // The feed catches up.
			read, last := green.payment("GET /payments/"+id, "", `"state":"ABORTED"`), green.lastEvents()[id]
			if read.Void != want || last.Void != want {
				h.t.Errorf("void is %t, and %t in the last event; want %t for %+v", read.Void, last.Void, want, read.Failure)
			}
		}
		expectVoid(green.payment(createPayment, v1Order(greenParty, blueParty, "5000", "")).ID, true)
		declined := blue.payment(createPayment, v1Order(greenParty, blueParty, "25", "")).ID
		green.payment("POST /payments/"+declined+"/cancel", "{}")
		expectVoid(declined, true)

		decided := failByDecision(h)
		expectVoid(decided, false)
		h.adapter.respond(rejected, rejected)
		time.Sleep(time.Hour)
		expectVoid(decided, true)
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
