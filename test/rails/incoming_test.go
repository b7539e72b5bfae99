package rails

import (
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const toGrace = `"payee":{"partyIdType":"MSISDN","partyIdentifier":"` + dev.Payer + `"}`

func TestIncomingPaymentIsCreditedOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		id := h.accepted(h.report("R-1", toGrace, "25"))
		h.await(id, "COMMITTED")
		h.await(h.accepted(h.report("R-2", `"account":"green-shop"`, "7")), "COMMITTED")

		for _, again := range []dev.Answer{h.report("R-1", toGrace, "25"), h.report("R-1", `"account":"green-1"`, "25.00")} {
			if h.accepted(again) != id || again.Header.Get("X-Idempotency-Replayed") != "true" {
				t.Errorf("a repeated report gives %s %v", again.Body, again.Header)
			}
		}
		if a := h.report("R-1", toGrace, "26"); a.Status != http.StatusConflict {
			t.Errorf("a repeat with another amount gives %d %s", a.Status, a.Body)
		}
		time.Sleep(time.Second)
		h.expectBooks("green-1 1025.00, green-shop 7.00")
		if orders, queries := h.adapter.seen(); len(orders)+queries > 0 {
			t.Errorf("the adapter got %+v and %d queries", orders, queries)
		}
	})
}
