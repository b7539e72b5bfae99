//go:build integration || slow

package rails

import (
	"fmt"
	"testing"
	"time"
)

const noFunds = `{"state":"rejected","code":"INSUFFICIENT_FUNDS","reason":"the wallet is empty"}`

// withRepeats runs a hub whose collections wait a minute before each of three repeats, of which the tenant allows two.
func withRepeats(t *testing.T, name string, test func(h *hub, green v1Client, collect func() string)) {
	withHub(t, name, setup{tenant: ", collectionRepeats: 2, flows: {rail-collection: own}"}, func(h *hub) {
		nodes := []string{callOf("payment-collection")}
		for n := range 3 {
			nodes = append(nodes, timerOf(`=if repeatOf = null then "PT1M" else "PT0S"`), moneyTask("repeat", fmt.Sprintf(`{name: "%d"}`, n)))
		}
		deploy(h, flowOf(h.t, "own", nodes...))
		green, _ := v1Clients(h)
		test(h, green, func() string {
			h.adapter.respond(noFunds, noFunds)
			return green.payment("POST /payments", v1Order(walletParty, greenParty, "10", ""), `"state":"ABORTED"`, `"mayRepeat":true`).ID
		})
	})
}

func TestACollectionIsRepeatedOnlyWhileNoAttemptHasPaid(t *testing.T) {
	withRepeats(t, "until it succeeds", func(h *hub, green v1Client, collect func() string) {
		first := collect()
		h.adapter.respond(done, done)
		time.Sleep(4 * time.Minute)
		h.expectSends(2)
		h.expectBooks("green-1 1010.00")
		shown := green.payment("GET /payments/"+first, "", `"state":"ABORTED"`)
		if shown.MayRepeat || len(shown.Links.Repeats) != 1 {
			h.t.Fatalf("the first collection is %+v", shown)
		}
		green.payment("GET /payments/"+shown.Links.Repeats[0], "", `"state":"COMMITTED"`, `"repeatOf":"`+first)
		green.problem("POST /payments/"+first+"/cancel", "{}", "is COMMITTED, and cannot be cancelled")

		push(h, `{"reference":"`+first+`:collect","state":"done","providerReference":"LATE-1"}`, 200)
		h.expectAt("/api/v1/work/items", "payment.collected-twice")
		h.expectBooks("green-1 1020.00")
		h.awaitOffer("refund")
	})
	withRepeats(t, "as often as the tenant allows", func(h *hub, _ v1Client, collect func() string) {
		collect()
		time.Sleep(4 * time.Minute)
		h.expectSends(3)
		h.expectNoWork()
	})
	withRepeats(t, "not after another rejection", func(h *hub, _ v1Client, collect func() string) {
		collect()
		h.adapter.respond(rejected, rejected)
		time.Sleep(4 * time.Minute)
		h.expectSends(2)
	})
	withRepeats(t, "not after a cancellation", func(h *hub, green v1Client, collect func() string) {
		if green.payment("POST /payments/"+collect()+"/cancel", "{}").MayRepeat {
			h.t.Error("a repeat may still follow")
		}
		time.Sleep(4 * time.Minute)
		h.expectSends(1)
	})
	withRepeats(t, "not after a late success", func(h *hub, green v1Client, collect func() string) {
		first := collect()
		h.adapter.respond(done, done)
		h.callBack(h.awaitOrder().CallbackURL)
		time.Sleep(10 * time.Second)
		green.payment("GET /payments/"+first, "", `"state":"COMMITTED"`)
		time.Sleep(4 * time.Minute)
		h.expectSends(1)
		h.expectBooks("green-1 1010.00")
	})
}
