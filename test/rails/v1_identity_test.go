//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestV1MakesOnePaymentForAKeyWhateverItsKind(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, blue := v1Clients(start(t, setup{}))
		paid := green.payment(createPayment, v1Order(walletParty, greenParty, "10", ""), isCommitted)
		kinds := []struct{ name, path, body string }{
			{"transfer", "/payments", v1Order(greenParty, blueParty, "1", "")},
			{"collection", "/payments", v1Order(walletParty, greenParty, "1", `,"confirm":true`)},
			{"request", "/payments", v1Order(blueParty, greenParty, "1", "")},
			{"refund", "/payments/" + paid.ID + "/refunds", `{"amount":"1"}`},
		}
		for _, first := range kinds {
			caller := green.withKey(first.name)
			id := caller.payment("POST "+first.path, first.body, `"kind":"`+first.name).ID
			for _, other := range kinds {
				if other != first {
					caller.problem("POST "+other.path, other.body, "idempotency_key_reused")
				}
			}
			caller.payment("POST "+first.path, first.body, id)
			state := green.Ask(http.MethodGet, "/channel/txnState/"+first.name, "", asGreenbank)
			if isFound := state.Status == http.StatusOK; isFound != strings.Contains(state.Body, id) || isFound == (first.name == "request") {
				t.Errorf("/channel has %s for the key of the %s %s", state.Body, first.name, id)
			}
		}
		blue.withKey("refund").payment(createPayment, v1Order(blueParty, greenParty, "1", ""), isCommitted)

		statuses := make([]int, len(kinds))
		var racing sync.WaitGroup
		for i, k := range kinds {
			racing.Go(func() {
				statuses[i] = green.Ask(http.MethodPost, "/v1"+k.path, k.body, asJSON, asGreenbank, "Idempotency-Key: race").Status
			})
		}
		racing.Wait()
		if got := fmt.Sprint(statuses); strings.Count(got, "201") != 1 || strings.Count(got, "409") != len(kinds)-1 {
			t.Errorf("concurrent requests with one key get %s", got)
		}

		// The released routes keep a set of keys each.
		payout := green.payOut("1")
		green.payments--
		if green.collect("acme", "green-shop", "1") == payout {
			t.Error("a collection of /channel has the id of a transfer")
		}
	})
}

func TestV1FindsAPaymentByEachOfItsIDs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, blue := v1Clients(start(t, setup{args: []string{"--engine.idempotency.retention", "20s"}}))
		incoming := green.payment("GET /payments/"+green.accepted(green.report("IN-1", `"account":"green-shop"`, "10")), "", isCommitted)
		refund := green.payment("POST /payments/"+incoming.ID+"/refunds", "", isCommitted)
		green.reportReturn(returned("BACK-1", "10"))
		back := green.payment("GET /payments/"+refund.ID, "", `"state":"booked"`).Returns[0].Payment
		green.payment("GET /payments/"+back, "", `"original":"`+refund.ID)

		request := blue.payment(createPayment, v1Order(greenParty, blueParty, "10", ""))
		request = green.payment("POST /payments/"+request.ID+"/confirm", "", isCommitted)
		green.payment("POST /payments/"+request.Links.Transfer+"/confirm", "", `{"id":"`+request.ID)
		undone := blue.payment("POST /payments/"+request.Links.Transfer+"/refunds", "", isCommitted, `"original":"`+request.ID)
		blue.problem("POST /payments/"+request.ID+"/refunds", "", "not_refundable")

		for _, age := range []time.Duration{time.Second, 90 * time.Second} { // The engine has them, and then only the store.
			time.Sleep(age)
			for _, c := range []struct{ name, want string }{
				{"IN-1", incoming.ID},
				{"BACK-1", back},
				{refund.Links.Transfer, refund.ID},
				{refund.Links.Providers["acme"], refund.ID},
				{green.awaitOrder().Reference, refund.ID},
				{request.Links.Transfer, request.ID},
				{undone.Links.Transfer, undone.ID},
			} {
				green.payment("GET /payments/"+c.name, "", `{"id":"`+c.want)
			}
			green.expectList("&original="+refund.ID, back)
			green.expectList("&original="+request.Links.Transfer, undone.ID)
			green.problem("GET /payments/green-shop", "", "not_found")
			blue.problem("GET /payments/IN-1", "", "not_found")
		}
	})
}

func TestV1SaysWhetherMoneyIsStillInSuspense(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, _ := v1Clients(start(t, setup{args: []string{"--engine.idempotency.retention", "20s"}}))
		cases := []struct {
			name, verb, fields string
			remains            bool
		}{
			{"assigned", "assign", `,"account":"green-shop"`, false},
			{"refunded", "refund", "", false},
			{"halved", "refund", `,"amount":{"amount":"5","currency":"USD"}`, true},
			{"misassigned", "assign", `,"account":"another-typo"`, true},
		}
		before := map[string]public.Payment{}
		for _, c := range cases {
			id := green.accepted(green.report(c.name, `"account":"typo"`, "10"))
			before[c.name] = green.payment("GET /payments/"+id, "", `"inSuspense":true`)
			green.expectAt("/api/v1/suspense", id)
			green.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/"+c.verb, `{"reason":"r"`+c.fields+`}`, asJSON)
		}
		for _, age := range []time.Duration{3 * time.Second, 90 * time.Second} {
			time.Sleep(age)
			var list struct{ Items []public.Payment }
			green.call("GET /payments", "", "PaymentList", &list)
			listed := map[string]bool{}
			for _, p := range list.Items {
				listed[p.ID] = p.InSuspense
			}
			for _, c := range cases {
				p := green.payment("GET /payments/"+before[c.name].ID, "")
				if p.InSuspense != c.remains || listed[p.ID] != c.remains {
					t.Errorf("after %s, the %s payment has inSuspense %t, and %t in the list", age, c.name, p.InSuspense, listed[p.ID])
				}
			}
		}
	})
}
