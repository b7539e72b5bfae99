//go:build integration || slow

package rails

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"
)

const giftSettings = `, flows: {payment-transfer: own, incoming-payment: deposit}, grants: [` +
	`{name: gift, process: own, from: {account: promotions}, to: payer, most: "5", limit: {period: day, amount: "12", currency: USD}}, ` +
	`{name: draw, process: own, from: payer.creditLine, to: payer, most: "5", limit: {period: day, amount: "12", currency: USD}}, ` +
	`{name: gift, process: deposit, from: {account: promotions}, to: payee, most: "5", limit: {period: day, amount: "12", currency: USD}}]`

const giftStart = `{name: "gift", grant: "gift", amount: 5, wait: true}`

func payAtOnce(h *hub, payments int) {
	var paying sync.WaitGroup
	for range payments {
		key := h.nextID()
		paying.Go(func() {
			h.Ask(http.MethodPost, "/v1/payments", v1Order(greenParty, blueParty, "10", ""), asJSON, asGreenbank, "Idempotency-Key: "+key)
		})
	}
	paying.Wait()
}

func withPromotions(t *testing.T, name string, funds string, test func(h *hub, green v1Client)) {
	withHub(t, name, setup{tenant: giftSettings}, func(h *hub) {
		openCustomer(h, "greenbank", "promotions", "27710100001")
		openCustomer(h, "greenbank", "ann", "27710100002")
		deploy(h, flowOf(h.t, "deposit", callOf("payment-incoming"), moneyTask("tally", `{name: "a", key: 1, window: "PT1H"}`),
			moneyTask("start", giftStart)))
		h.run("account", "fund", "promotions", "--tenant", "greenbank", "--amount", funds, "--currency", "USD",
			"--reference", "opening", "--reason", "r", "--watch")
		green, _ := v1Clients(h)
		test(h, green)
	})
}

func TestGrantsAndTalliesOnAWholeHub(t *testing.T) {
	withPromotions(t, "ten at once get the counts 1 to 10, and share the limit", "100", func(h *hub, _ v1Client) {
		count := moneyTask("tally", `{name: "burst", key: payer, window: "PT10M"}`)
		deploy(h, flowOf(h.t, "own", count, moneyTask("split", `{amount: tally.count / 100, account: "ann", tenant: "greenbank"}`),
			transferTask, moneyTask("start", giftStart)))
		payAtOnce(h, 10)
		h.expectBooks("ann 0.55, green-1 910.00, promotions 90.00")
		h.expectNoWork()
	})
	withPromotions(t, "a start before the hold waits for the confirmation", "100", func(h *hub, green v1Client) {
		h.run("account", "set", "green-1", "--tenant", "greenbank", "--attribute", "creditLine=promotions", "--reason", "r", "--watch")
		deploy(h, flowOf(h.t, "own", prepareTask, moneyTask("start", `{name: "draw", grant: "draw", amount: 5, wait: true}`), transferTask))
		order := v1Order(greenParty, blueParty, "1003", `,"confirm":true`)
		declined := green.payment("POST /payments", order, `"type":"confirm"`)
		green.payment("POST /payments/"+declined.ID+"/cancel", "")
		confirmed := green.payment("POST /payments", order, `"type":"confirm"`)
		time.Sleep(5 * time.Second)
		h.expectBooks("green-1 1000.00, promotions 100.00")
		green.payment("POST /payments/"+confirmed.ID+"/confirm", "{}")
		h.expectBooks("green-1 2.00, promotions 95.00")
		h.ExpectReconciled("greenbank", "")
	})
	withPromotions(t, "an account that cannot pay calls an operator", "1", func(h *hub, green v1Client) {
		deposit := h.deposit("ann", "20")
		h.expectAt("/api/v1/work/items", "payment.start-failed")
		green.expectAt("/v1/payments/"+deposit, `"failedStarts"`, "INSUFFICIENT_FUNDS")
	})
	withPromotions(t, "and so does one that is blocked", "100", func(h *hub, _ v1Client) {
		h.run("account", "block", "promotions", "--tenant", "greenbank", "--reason", "r")
		h.deposit("ann", "20")
		h.expectAt("/api/v1/work/items", "payment.start-failed")
	})
	withPromotions(t, "a take-back that finds no money is a receivable, and its debtor earns nothing", "100", func(h *hub, green v1Client) {
		deploy(h, flowOf(h.t, "own", transferTask))
		deposit := h.deposit("ann", "20")
		h.expectBooks("ann 25.00, green-1 1000.00, promotions 95.00")
		green.payment("POST /payments", v1Order(`{"type":"MSISDN","id":"27710100002"}`, greenParty, "25", ""), "COMMITTED")
		h.reverseDeposit(deposit, "back", "8")
		h.expectBooks("green-1 1025.00, promotions 97.00")
		later := h.deposit("ann", "30")
		h.expectBooks("ann 20.00, green-1 1025.00, promotions 97.00")
		if got := green.payment("GET /payments/"+later, "").FailedStarts; len(got) != 1 || !strings.Contains(got[0].Failure.Message, "owes") {
			h.t.Errorf("the failed starts are %+v", got)
		}
		h.expectNoWork()
	})
}

func TestAGrantInTheOperatorsViews(t *testing.T) {
	withPromotions(t, "operators see the grant's name, and the links", "100", func(h *hub, green v1Client) {
		h.run("account", "set", "ann", "--tenant", "greenbank", "--attribute", "savings=green-1", "--reason", "r", "--watch")
		h.expectAt("/api/v1/ledgers/greenbank/accounts", `"accountAttributes":{"savings":"green-1"}`)
		deploy(h, flowOf(h.t, "own", transferTask, moneyTask("start", giftStart)))
		const ann = `{"type":"MSISDN","id":"27710100002","institution":"greenbank"}`
		parent := green.payment("POST /payments", v1Order(greenParty, ann, "10", ""), "COMMITTED").ID
		h.expectBooks("ann 10.00, green-1 995.00, promotions 95.00")
		gift := green.payment("GET /payments/"+parent, "").Links.Started[0]
		h.Ask(http.MethodPost, "/v1/payments/"+parent+"/refunds", "{}", asJSON, asGreenbank, "Idempotency-Key: refund")
		h.expectBooks("green-1 1000.00, promotions 100.00")

		h.expectAt("/api/v1/transfers/"+parent, `"granted":["`+gift+`"]`)
		h.expectAt("/api/v1/transfers/"+gift, `"startedBy":"`+parent+`","grant":"gift"`)
		h.expectAt("/api/v1/ledgers/greenbank/accounts/promotions/entries",
			`{"amount":"95.00","currency":"USD"},"grant":"gift"`, `{"amount":"100.00","currency":"USD"},"grant":"gift"`)
		shown := h.run("payment", "money", parent) + h.run("payment", "money", gift)
		for _, want := range []string{"transfer (gift)", "correction (gift)", "started by payment " + parent + " under the grant gift"} {
			if !strings.Contains(shown, want) {
				h.t.Errorf("%q is not in\n%s", want, shown)
			}
		}
		h.ExpectReconciled("greenbank", "")
		h.expectAt("/api/v1/day-closes/greenbank/"+time.Now().UTC().Format(time.DateOnly), "Payments in, grant gift", "Payments out, grant gift")
	})
}
