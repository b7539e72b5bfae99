package rails

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/ops"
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

func TestALateNotificationDoesNotCreditARowAgain(t *testing.T) {
	for _, c := range []struct{ name, receipt, text, typo, reference string }{
		{"a typo", "RCP0001", "Paybill", "RCP001", "RCP0001"},
		{"no receipt", "", "Paybill RCP0001", "RCP001", "RCP0001"},
		{"another of its references", "BANK0001", "Paybill RCP0001", "", "BANK0001"},
		{"no reference at all", "", "Deposit", "RCP001", ""},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			h := start(t, setup{})
			id := h.lostPaybill(c.receipt, c.text)
			if c.typo != "" {
				h.expectRefusal("a late notification would credit it again", creditShop(id, "--reference", c.typo)...)
			}
			if c.reference != "" {
				h.approveAction(h.request(creditShop(id, "--reference", c.reference)...), "DONE")
			}
			h.await(h.accepted(h.report("RCP0001", `"account":"green-shop"`, "7.00")), "COMMITTED")
			h.expectBooks("green-1 1000.00, green-shop 7.00")
		})
	}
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

// Nothing links this notification to the row, so the hub must take it for new money.
func TestANotificationThatNoCreditedRowNamesOpensABreak(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		time.Sleep(time.Hour) // A payment at midnight may be on another day's statement.
		h := start(t, setup{})
		h.approveAction(h.request(creditShop(h.lostPaybill("RCP0001", "Paybill"))...), "DONE")
		second := h.accepted(h.report("OTHER-1", `"account":"green-shop"`, "7.00"))
		h.await(second, "COMMITTED")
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

// The collection succeeds after the credit's checks, while that waits for notifications.
func TestALateCollectionThatRacesTheApprovalCreditsARowOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.adapter.respond(rejected, rejected)
		collection := h.collect("acme", "green-shop", "7.00")
		address := h.awaitOrder().CallbackURL
		h.await(collection, "ABORTED")
		action := h.request(creditShop(h.lostPaybill("BANK0001", "Paybill RCP0001"))...)

		h.adapter.respond(none, `{"state":"done","providerReference":"RCP0001"}`)
		time.AfterFunc(5*time.Second, func() { h.callBack(address) })
		h.approveAction(action, "DONE")
		time.Sleep(time.Minute)
		h.expectBooks("green-1 1000.00, green-shop 7.00")
		h.await(collection, "ABORTED")
	})
}
