//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// breakOfRow waits for the open break of the row with a description, and returns its id.
func (h *hub) breakOfRow(text string) (id string) {
	h.t.Helper()
	testkit.Eventually(h.t, "the row "+text+" has an open break", func() bool {
		var open ops.List[ops.BreakCase]
		h.Ask(http.MethodGet, "/api/v1/breaks?state=OPEN", "").JSON(h.t, &open)
		for _, c := range open.Items {
			if item := c.Break.Item; item != nil && item.Text == text {
				id = c.ID
			}
		}
		return id != ""
	})
	return id
}

// lostPaybill reconciles a statement with one row of 7.00, and returns its break.
func (h *hub) lostPaybill(receipt, text string) string {
	var account floatAccount
	account.post(receipt, text, 7_00)
	h.Reconcile("greenbank", account.statement(), "--rail", "acme")
	return h.breakOfRow(text)
}

func creditShop(id string, flags ...string) []string {
	return append([]string{"break", "book", id, "--as", "credit", "--account", "green-shop"}, flags...)
}

// expectRefusal runs the command of an action that must be refused, and returns the message.
func (h *hub) expectRefusal(want string, args ...string) string {
	h.t.Helper()
	_, out, errs := h.Command(append(args, "--reason", "test")...)
	if !strings.Contains(errs, want) {
		h.t.Fatalf("%v gives %s%s, want %q", args, out, errs, want)
	}
	return errs
}

// settle decides the doubtful claim of a payment. The approver is told which payment has come first.
func (h *hub) settle(id, decision, state string) {
	h.t.Helper()
	h.expectAt("/api/v1/transfers/"+id, `"state":"IN_DOUBT"`, "Decide rejected if it is the same money")
	h.run("transfer", "decide", id, decision, "--reason", "test")
	h.await(id, state)
}

func TestALateNotificationDoesNotCreditARowAgain(t *testing.T) {
	for _, c := range []struct{ name, receipt, text, typo, reference string }{
		{"a typo", "RCP0001", "Paybill", "RCP001", "RCP0001"},
		{"no receipt", "", "Paybill RCP0001", "RCP001", "RCP0001"},
		{"no reference at all", "", "Deposit", "RCP001", ""},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			h := start(t, setup{})
			id := h.lostPaybill(c.receipt, c.text)
			h.expectRefusal("a late notification would credit it again", creditShop(id, "--reference", c.typo)...)
			if c.reference != "" {
				h.approveAction(h.request(creditShop(id, "--reference", c.reference)...), "DONE")
			}
			h.await(h.accepted(h.report("RCP0001", `"account":"green-shop"`, "7.00")), "COMMITTED")
			h.expectBooks("green-1 1000.00, green-shop 7.00")
		})
	}
}

// The word may be the row's receipt, or a loan's number that comes again each month.
func TestANotificationThatARowMentionsIsHeldForAnOperator(t *testing.T) {
	for _, c := range []struct{ decision, state, shop string }{{"rejected", "ABORTED", "7.00"}, {"done", "COMMITTED", "14.00"}} {
		hubtest.Run(t, c.decision, func(t *testing.T) {
			h := start(t, setup{})
			h.approveAction(h.request(creditShop(h.lostPaybill("BANK0001", "Paybill RCP0001"))...), "DONE")
			h.expectBooks("green-1 1000.00, green-shop 7.00")
			h.rename("renamed")
			held := h.accepted(h.reportOn("renamed", incomingBody("RCP0001", `"account":"green-shop"`, "7.00")))
			h.settle(held, c.decision, c.state)
			time.Sleep(time.Minute)
			h.await(held, c.state)
			h.expectBooks("green-1 1000.00, green-shop " + c.shop)
		})
	}
}

func TestARowHoldsTheReportsThatResembleItUntilOneIsItsOwn(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.approveAction(h.request(creditShop(h.lostPaybill("RCP0001", "Paybill"))...), "DONE")
		h.expectBooks("green-1 1000.00, green-shop 7.00")
		h.await(h.accepted(h.report("OTHER-1", `"account":"green-shop"`, "8.00")), "COMMITTED")
		h.settle(h.accepted(h.report("OTHER-4", `"account":"green-shop"`, "7.00")), "done", "COMMITTED")
		h.settle(h.accepted(h.report("OTHER-2", `"account":"green-shop"`, "7.00")), "rejected", "ABORTED")
		h.await(h.accepted(h.report("OTHER-3", `"account":"green-shop"`, "7.00")), "COMMITTED")
		h.expectBooks("green-1 1000.00, green-shop 29.00")
	})
}

func TestAReceiptIsCreditedOnceByACollectionOrItsReport(t *testing.T) {
	for name, wait := range map[string]time.Duration{"before the store has the collection": 0, "afterwards": time.Minute} {
		withHub(t, "the report comes second, "+name, setup{}, func(h *hub) {
			h.await(h.collect("acme", "green-shop", "7.00"), "COMMITTED")
			time.Sleep(wait)
			h.accepted(h.report("R-1", `"account":""`, "7.00"))
			time.Sleep(time.Minute)
			h.expectBooks("green-1 1000.00, green-shop 7.00")
		})
	}
	withHub(t, "the report comes first", setup{}, func(h *hub) {
		report := h.accepted(h.report("R-1", `"account":"green-shop"`, "7.00"))
		h.await(report, "COMMITTED")
		collection := h.collect("acme", "green-shop", "7.00")
		h.await(collection, "ABORTED")
		h.expectAt("/v1/payments/"+collection, `"code":"DUPLICATE"`, report)
		h.expectBooks("green-1 1000.00, green-shop 7.00")
	})
	withHub(t, "two collections that the rail has confirmed are two payments", setup{}, func(h *hub) {
		for range 3 {
			h.await(h.collect("acme", "green-shop", "7.00"), "COMMITTED")
		}
		h.expectBooks("green-1 1000.00, green-shop 21.00")
	})
}

func TestAReturnDoesNotCreditItsRowAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		payout := h.payOut("7.00")
		h.await(payout, "COMMITTED")
		row := h.lostPaybill("RT2600001", "Returned item")
		h.approveAction(h.request(creditShop(row, "--account", "green-1")...), "DONE")
		h.expectBooks("green-1 1000.00")
		h.reportReturn(returned("RT2600001", "7.00"))
		h.expectReturns(payout, "[{booked}]")
		time.Sleep(time.Minute)
		h.expectBooks("green-1 1000.00")
	})
}

func TestAClaimComesBackWithItsPaymentAfterARestore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		backups := t.TempDir()
		h := start(t, setup{args: []string{"--backup.store", backups}})
		backUp(h)
		h.approveAction(h.request(creditShop(h.lostPaybill("BANK0001", "Paybill RCP0001"))...), "DONE")
		h.expectBooks("green-1 1000.00, green-shop 7.00")
		restoreWith(h, backups, fmt.Sprintf("[{id: greenbank, rails: [{id: acme, kind: http, url: %q, incomingKeys: [%q]}]}, bluebank]",
			h.adapter.url, incomingKey))
		held := h.accepted(h.report("RCP0001", `"account":"green-shop"`, "7.00"))
		time.Sleep(time.Minute)
		recoverAll(h)
		h.settle(held, "rejected", "ABORTED")
		h.expectBooks("green-1 1000.00, green-shop 7.00")
	})
}

func TestTheRowOfADecidedCollectionIsCreditedOnce(t *testing.T) {
	for decision, state := range map[string]string{"done": "COMMITTED", "rejected": "ABORTED"} {
		hubtest.Run(t, decision, func(t *testing.T) {
			h := start(t, setup{args: makerChecker})
			h.adapter.respond(`{"state":"pending"}`, `{"state":"pending"}`)
			collection := h.collect("acme", "green-shop", "7.00")
			address := h.awaitOrder().CallbackURL
			time.Sleep(5 * time.Second)
			h.approveAction(h.request("transfer", "decide", collection, decision, "--operation", "collect"), "DONE")
			h.await(collection, state)

			id := h.lostPaybill("RCP0001", "Paybill")
			refusal := h.expectRefusal(collection, creditShop(id)...)
			booking := []string{"break", "book", id, "--as", "match", "--payment", collection}
			if alias := regexp.MustCompile(`to the account (\w+)`).FindStringSubmatch(refusal); alias != nil {
				booking = creditShop(id, "--account", alias[1])
			}
			h.approveAction(h.request(booking...), "DONE")
			h.await(collection, "COMMITTED")
			h.adapter.respond(none, `{"state":"done","providerReference":"RCP0001"}`)
			h.callBack(address)
			time.Sleep(time.Minute)
			h.expectBooks("green-1 1000.00, green-shop 7.00")
		})
	}
}

func TestTheReceiptOfALostPaybillFindsItsBreak(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		id := h.lostPaybill("RCP0001", "Paybill")
		h.expectAt("/api/v1/search?q=RCP0001", `"kind":"breaks"`, `"id":"`+id)
	})
}

// Nothing links this notification to the row, and an operator takes it for new money.
func TestANotificationThatNoCreditedRowNamesOpensABreak(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		time.Sleep(time.Hour) // A payment at midnight may be on another day's statement.
		h := start(t, setup{})
		h.approveAction(h.request(creditShop(h.lostPaybill("RCP0001", "Paybill"))...), "DONE")
		second := h.accepted(h.report("OTHER-1", `"account":"green-shop"`, "7.00"))
		h.settle(second, "done", "COMMITTED")
		time.Sleep(2 * time.Minute)
		var account floatAccount
		account.post("RCP0001", "Paybill", 7_00)
		h.Reconcile("greenbank", account.statement(), "--rail", "acme")
		h.expectAt("/api/v1/breaks?state=OPEN", "missing-in-statement", second)
	})
}

func TestALateCollectionDoesNotCreditARowAgain(t *testing.T) {
	for name, row := range map[string][2]string{"its receipt": {"RCP0001", "Paybill"}, "a synonym": {"BANK0001", "Paybill RCP0001"}} {
		hubtest.Run(t, name, func(t *testing.T) {
			h := start(t, setup{})
			h.adapter.respond(rejected, rejected)
			collection := h.collect("acme", "green-shop", "7.00")
			address := h.awaitOrder().CallbackURL
			h.await(collection, "ABORTED")
			h.approveAction(h.request(creditShop(h.lostPaybill(row[0], row[1]))...), "DONE")

			h.adapter.respond(none, `{"state":"done","providerReference":"RCP0001"}`)
			h.callBack(address)
			time.Sleep(time.Minute)
			if row[0] != "RCP0001" {
				h.settle(collection, "rejected", "ABORTED")
			}
			h.expectBooks("green-1 1000.00, green-shop 7.00")
			h.await(collection, "ABORTED")
		})
	}
}

// The operations store does not have the notification's payment yet when the credit is checked.
func TestANotificationThatRacesTheApprovalCreditsARowOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		action := h.request(creditShop(h.lostPaybill("BANK0001", "Paybill RCP0001"))...)
		first := h.accepted(h.report("RCP0001", `"account":"green-shop"`, "7.00"))
		h.approveAction(action, "FAILED")
		if repeat := h.accepted(h.report("RCP0001", `"account":"green-shop"`, "7.00")); repeat != first {
			t.Errorf("the repeated notification has the payment %s, want %s", repeat, first)
		}
		time.Sleep(time.Minute)
		h.expectBooks("green-1 1000.00, green-shop 7.00")
	})
}

// Either may come first, and the other one then waits for an operator or is refused.
func TestALateCollectionThatRacesTheApprovalCreditsARowOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.adapter.respond(rejected, rejected)
		collection := h.collect("acme", "green-shop", "7.00")
		address := h.awaitOrder().CallbackURL
		h.await(collection, "ABORTED")
		action := h.request(creditShop(h.lostPaybill("BANK0001", "Paybill RCP0001"))...)

		h.adapter.respond(none, `{"state":"done","providerReference":"RCP0001"}`)
		var racing sync.WaitGroup
		racing.Go(func() { h.callBack(address) })
		h.Ask(http.MethodPost, "/api/v1/actions/"+action+"/approve", `{"reason":"checked"}`, asJSON, "X-Operator: grace")
		racing.Wait()
		time.Sleep(time.Minute)
		h.expectBooks("green-1 1000.00, green-shop 7.00")
	})
}
