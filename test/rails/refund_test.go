//go:build integration || slow

package rails

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// refundAndRevoke has a rail reject the refund of a collection, and execute it after meanwhile has run.
func refundAndRevoke(t *testing.T, meanwhile func(h *hub, paid string, refund func() string)) (h *hub, late string) {
	h = start(t, setup{rail: ", pollEvery: 1s"})
	return h, revokeRefund(h, "green-1 1000.00, green-shop 25.00", meanwhile)
}

// revokeRefund does that on a hub in which the collection leads to some books.
func revokeRefund(h *hub, books string, meanwhile func(h *hub, paid string, refund func() string)) (late string) {
	h.adapter.respond(done, done)
	paid := h.collect("acme", "green-shop", "25")
	h.await(paid, "COMMITTED")
	refund := func() string {
		return h.accepted(h.Ask(http.MethodPost, "/channel/transfer/"+paid+"/refund", "{}", asJSON, asGreenbank, "X-CorrelationID: "+h.nextID()))
	}
	h.adapter.respond(rejected, rejected)
	late = refund()
	h.await(late, "ABORTED")
	h.expectBooks(books)
	orders, _ := h.adapter.seen()

	h.adapter.respond(done, done)
	meanwhile(h, paid, refund)
	h.callBack(orders[1].CallbackURL)
	return late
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
				h.expectAt("/api/v1/transfers/"+paid+"/money", `"account":"green-shop"`) // The operations store lags.
				correction = h.approved(paid, "correct", `,"account":"green-1","amount":"`+corrected+`"`)
			})
			time.Sleep(time.Minute)
			h.expectAt("/api/v1/work/items?kind=doubts", `"id":"undo:`)
			h.run("transfer", "decide", late, "retry", "--reason", "the money stays where it is")
			h.await(late, "COMMITTED")
			h.expectBooks(books)
			h.expectAt("/api/v1/receivables", `"amount":"`+corrected+`.00"`)
			h.expectRejected(paid, "refund", `,"amount":{"amount":"`+corrected+`","currency":"USD"}`, "more than it has paid")

			recovery := h.approved(late, "recover", `,"account":"green-1"`)
			h.expectBooks("green-1 1000.00")
			if held := h.whereabouts(paid).Held; len(held) > 0 {
				t.Errorf("the recovered money is still held: %+v", held)
			}
			h.expectRejected(correction, "correct", `,"to":"source"`, "nothing is left")

			undoing := h.approved(recovery, "correct", `,"to":"source"`)
			h.expectBooks(books)
			for _, id := range []string{paid, undoing} {
				if held := h.whereabouts(id).Held; len(held) != 1 || held[0].Account != "green-1" {
					t.Errorf("after the undo of the recovery, the money of %s is held by %+v", id, held)
				}
			}

			h.approved(undoing, "recover", `,"account":"green-1"`)
			h.expectBooks("green-1 1000.00")
			if now := h.whereabouts(paid); len(now.Held)+len(now.Owed) > 0 {
				t.Errorf("after the second recovery, the money is %+v", now)
			}
			h.expectRejected(undoing, "correct", `,"account":"green-shop"`, "nothing is left")
		})
	}
}

func TestALateRefundDoesNotDebitASplitForWhatWasCorrected(t *testing.T) {
	for _, c := range []struct{ corrected, books string }{{"5", "green-1 1005.00"}, {"2", "green-1 1002.00"}} {
		hubtest.Test(t, func(t *testing.T) {
			h := start(t, setup{rail: ", pollEvery: 1s", tenant: ", flows: {rail-collection: own}"})
			openCustomer(h, "greenbank", "partner", partner)
			deploy(h, flowOf(t, "own", moneyTask("split", `{amount: 5, account: "partner", id: "share"}`), transferTask))
			late := revokeRefund(h, "green-1 1000.00, green-shop 20.00, partner 5.00", func(h *hub, paid string, _ func() string) {
				h.expectAt("/api/v1/transfers/"+paid+"/money", `"account":"partner"`)
				h.approved(paid, "correct", `,"leg":"share","account":"green-1","amount":"`+c.corrected+`"`)
			})
			h.expectAt("/api/v1/work/items?kind=doubts", `"id":"undo:`)
			preview := h.Ask(http.MethodPost, "/api/v1/transfers/"+late+"/decide?dryRun=true", `{"decision":"retry","reason":"r"}`, asJSON)
			owed := regexp.MustCompile(`"role":"receivable".*?"amount":"([0-9.]+)"`).FindStringSubmatch(preview.Body)
			if owed == nil || owed[1] != c.corrected+".00" {
				t.Errorf("the preview of the retry is %s", preview.Body)
			}
			h.run("transfer", "decide", late, "retry", "--reason", "the money stays where it is")
			h.await(late, "COMMITTED")
			h.expectBooks(c.books)
			h.expectAt("/api/v1/receivables", `"amount":"`+c.corrected+`.00"`)
			h.approved(late, "recover", `,"account":"green-1"`)
			h.expectBooks("green-1 1000.00")
		})
	}
}
