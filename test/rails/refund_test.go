package rails

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// refundAndRevoke has a rail reject the refund of a collection, and execute it after meanwhile has run.
func refundAndRevoke(t *testing.T, meanwhile func(h *hub, paid string, refund func() string)) (h *hub, late string) {
	h = start(t, setup{rail: ", pollEvery: 1s"})
	h.adapter.respond(done, done)
	paid := h.collect("acme", "green-shop", "25")
	h.await(paid, "COMMITTED")
	refund := func() string {
		return h.accepted(h.Ask(http.MethodPost, "/channel/transfer/"+paid+"/refund", "{}", asJSON, asGreenbank, "X-CorrelationID: "+h.nextID()))
	}
	h.adapter.respond(rejected, rejected)
	late = refund()
	h.await(late, "ABORTED")
	h.expectBooks("green-1 1000.00, green-shop 25.00")
	orders, _ := h.adapter.seen()

	h.adapter.respond(done, done)
	meanwhile(h, paid, refund)
	h.callBack(orders[1].CallbackURL)
	return h, late
}

func TestALateRefundThatFitsIsBooked(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, late := refundAndRevoke(t, func(*hub, string, func() string) {})
		h.await(late, "COMMITTED")
		h.expectBooks("green-1 1000.00")
	})
}

func TestALateRefundAfterAnotherNeedsAnOperator(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, late := refundAndRevoke(t, func(h *hub, _ string, refund func() string) { h.await(refund(), "COMMITTED") })
		time.Sleep(time.Minute)
		got := h.Show(late)
		if got.Code() != "IN_DOUBT" || !strings.Contains(got.ErrorInformation.ErrorDescription, "other payments had taken its money") {
			t.Fatalf("the late refund is %s %+v", got.TransferState, got.ErrorInformation)
		}
		h.await(h.collect("acme", "green-shop", "30"), "COMMITTED") // so that the shop can afford it
		time.Sleep(time.Minute)
		h.expectBooks("green-1 1000.00, green-shop 30.00")
		h.run("transfer", "decide", late, "retry", "--reason", "written off")
		h.await(late, "COMMITTED")
		h.expectBooks("green-1 1000.00, green-shop 5.00")
	})
}

func TestALateRefundDoesNotDebitThePayeeForWhatWasCorrected(t *testing.T) {
	for corrected, books := range map[string]string{"25": "green-1 1025.00", "10": "green-1 1010.00"} {
		hubtest.Test(t, func(t *testing.T) {
			var paid, correction string
			h, late := refundAndRevoke(t, func(h *hub, original string, _ func() string) {
				paid = original
				time.Sleep(time.Second) // The operations store lags.
				correction = h.approved(paid, "correct", `,"account":"green-1","amount":"`+corrected+`"`)
			})
			time.Sleep(time.Minute)
			h.expectAt("/api/v1/work/items?kind=doubts", `"id":"undo:`)
			h.run("transfer", "decide", late, "retry", "--reason", "the money stays where it is")
			h.await(late, "COMMITTED")
			h.expectBooks(books)
			h.expectAt("/api/v1/receivables", `"amount":"`+corrected+`.00"`)
			h.expectRejected(paid, "refund", `,"amount":{"amount":"`+corrected+`","currency":"USD"}`, "more than it has paid")

			h.approved(late, "recover", `,"account":"green-1"`)
			h.expectBooks("green-1 1000.00")
			if held := h.whereabouts(paid).Held; len(held) > 0 {
				t.Errorf("the recovered money is still held: %+v", held)
			}
			h.expectRejected(correction, "correct", `,"to":"source"`, "nothing is left")
		})
	}
}
