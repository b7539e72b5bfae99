//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/test/payments/dev"
)

// breakOver returns the id of the open break whose item has an amount.
func (h *hub) breakOver(amount string) string {
	h.t.Helper()
	var open struct {
		Items []struct {
			ID    string
			Break struct{ Item struct{ Amount string } }
		}
	}
	got := h.Ask(http.MethodGet, "/api/v1/breaks?state=OPEN", "")
	got.JSON(h.t, &open)
	for _, c := range open.Items {
		if c.Break.Item.Amount == amount {
			return c.ID
		}
	}
	h.t.Fatalf("no open break is over %s: %s", amount, got.Body)
	return ""
}

func (h *hub) onBreaks(verb, fields string, ids ...string) dev.Answer {
	body := fmt.Sprintf(`{"reason":"a test","ids":["%s"]%s}`, strings.Join(ids, `","`), fields)
	return h.Ask(http.MethodPost, "/api/v1/breaks/"+verb, body, asJSON)
}

func (h *hub) requested(got dev.Answer) (actionID string) {
	h.t.Helper()
	var stored struct{ Action struct{ ID string } }
	if got.JSON(h.t, &stored); stored.Action.ID == "" {
		h.t.Fatalf("the request gets %d %s", got.Status, got.Body)
	}
	return stored.Action.ID
}

func (h *hub) approveOnBreaks(verb, fields string, ids ...string) {
	h.t.Helper()
	h.approveAction(h.requested(h.onBreaks(verb, fields, ids...)), "DONE")
	time.Sleep(time.Minute) // The day is reconciled again.
}

// expectAgreement requires a CLEAN day whose position is the provider's balance.
func (h *hub) expectAgreement(statement string) {
	h.t.Helper()
	time.Sleep(time.Minute)
	h.expectAt("/api/v1/breaks?state=OPEN", `"items":[]`)
	h.ExpectReconciled("greenbank", statement, "--rail", "acme")
	h.expectAt("/api/v1/day-closes/greenbank/"+currentDay(), `"difference":"0.00"`)
}

func TestRowsAreMatchedToPaymentsThatAddUp(t *testing.T) {
	withHub(t, "a bank that corrects itself", setup{}, func(h *hub) {
		h.accepted(h.report("700100200301", `"account":"green-shop"`, "50"))
		twice, tooMuch := h.paidOut("green-1", "30"), h.paidOut("green-1", "45")
		var account floatAccount
		account.post("BANK0001", "Deposit 700100200301", 50_00)
		account.post(twice, "Payout", -30_00)
		account.post(twice, "Payout", -30_00)
		account.post("BANK0002", "Correction", 30_00)
		account.post(tooMuch, "Payout", -54_00)
		account.post("BANK0003", "Correction", 9_00)
		statement := account.statement()
		h.Reconcile("greenbank", statement, "--rail", "acme")
		if items := h.Ask(http.MethodGet, "/api/v1/work/items", "").Body; strings.Count(items, `"main":true`) != 5 {
			h.t.Errorf("not each of five rows has a main offer: %s", items)
		}
		h.takeOffer("book:suggested")
		h.expectAgreement(statement)
		h.expectBooks("green-1 925.00, green-shop 50.00")
	})
	withHub(t, "a settlement less a fee", setup{}, func(h *hub) {
		ids := []string{h.deposit("green-shop", "10"), h.deposit("green-shop", "20"), h.deposit("green-shop", "30")}
		var account floatAccount
		account.post("BANK0001", "Settlement", 58_50)
		account.post("BANK0002", "Unknown", 10_00)
		statement := account.statement()
		h.Reconcile("greenbank", statement, "--rail", "acme")
		row, other := h.breakOver("58.50"), h.breakOver("10.00")
		set := `,"as":"match","transactionIds":["` + strings.Join(ids, `","`) + `"]`
		expectText(h.t, h.onBreaks("book", set, row).Body, "the charge would be 1.50 USD")
		costly := h.onBreaks("book", `,"as":"match","charge":"10","transactionIds":["`+ids[1]+`"]`, other)
		expectText(h.t, costly.Body, "the payments are "+ids[1]+" (20.00 USD); the charge of 10.00 USD is more than a tenth of its payments")
		rival := h.requested(costly)
		h.approveOnBreaks("book", set+`,"charge":"1.5"`, row)
		h.approveAction(rival, "FAILED")
		time.Sleep(time.Second) // The store learns that it is no longer pending.
		h.approveOnBreaks("book", `,"as":"transfer"`, other)
		h.expectAgreement(statement)
		expectText(h.t, h.run("day", "show", "--tenant", "greenbank", "--date", currentDay()), "-1.50")

		reversal := h.onBreaks("reverse", "", row)
		expectText(h.t, reversal.Body, "takes back the provider's charge of 1.50 USD")
		h.approveAction(h.requested(reversal), "DONE")
		time.Sleep(time.Minute) // The day is reconciled again.
		row = h.breakOver("58.50")
		h.breakOver("-20.00")
		expectText(h.t, h.Ask(http.MethodGet, "/api/v1/work/items", "").Body, `"inputs":["charge"]`)
		h.approveOnBreaks("book", `,"as":"match","suggested":true,"charge":"1.50"`, row)
		h.expectAgreement(statement)
		h.expectBooks("green-1 1000.00, green-shop 60.00")
	})
}

func TestAWithdrawalInTheProvidersPortalIsDebitedToItsCustomer(t *testing.T) {
	withHub(t, "once", setup{}, func(h *hub) {
		var account floatAccount
		account.post(h.deposit("green-shop", "50"), "Deposit", 50_00)
		unlisted := h.paidOut("green-1", "7")
		account.post("PORTAL01", "Withdrawal", -20_00)
		account.post("PORTAL02", "Withdrawal", -40_00)
		account.post("PORTAL03", "Withdrawal", -7_00)
		statement := account.statement()
		h.Reconcile("greenbank", statement, "--rail", "acme")
		const debit = `,"as":"debit","account":"green-shop"`
		expectText(h.t, h.onBreaks("book", debit, h.breakOver("-7.00")).Body, "the row may be the payment "+unlisted)
		h.takeOffer("book:suggested")

		first := h.breakOver("-20.00")
		expectText(h.t, h.onBreaks("book", `,"as":"debit","account":"nobody"`, first).Body, "cannot be debited")
		h.approveOnBreaks("book", debit, first)
		expectText(h.t, h.onBreaks("book", debit, first).Body, "booked already")
		h.expectBooks("green-1 993.00, green-shop 30.00")
		mistaken := h.breakOver("-40.00")
		h.approveOnBreaks("book", debit, mistaken)
		h.expectAgreement(statement)
		h.expectBooks("green-1 993.00")
		h.expectAt("/api/v1/receivables", `"10.00"`)

		h.approveOnBreaks("reverse", "", mistaken)
		expectText(h.t, h.onBreaks("reverse", "", mistaken).Body, "reversed already")
		h.approveOnBreaks("book", `,"as":"debit","account":"green-1"`, h.breakOver("-40.00"))
		h.expectAgreement(statement)
		time.Sleep(2 * time.Hour) // The hub collects the debt from the returned money.
		h.expectBooks("green-1 953.00, green-shop 30.00")
		h.expectAt("/api/v1/receivables", `"items":[]`)

		h.deposit("green-shop", "5")
		time.Sleep(time.Minute)
		expectText(h.t, h.run("reconcile", "--tenant", "greenbank", "--date", currentDay()), "on no statement yet: 1\n")
	})
}

func TestARowWithADismissedBreakAndANewOneIsWrittenOffOnce(t *testing.T) {
	withHub(t, "after its payment has become known", setup{}, func(h *hub) {
		var account floatAccount
		account.post("700100200301", "Deposit", 50_00)
		statement := account.statement()
		h.Reconcile("greenbank", statement, "--rail", "acme")
		dismissed := h.breakOver("50.00")
		h.onBreaks("dismiss", "", dismissed)
		h.accepted(h.report("700100200301", `"account":"green-shop"`, "40"))
		time.Sleep(time.Minute)
		h.Reconcile("greenbank", statement, "--rail", "acme")
		h.approveOnBreaks("book", `,"as":"write-off"`, h.breakOver("10.00"))
		expectText(h.t, h.onBreaks("book", `,"as":"write-off"`, dismissed).Body, "its row was booked since")
		h.expectAgreement(statement)
	})
}
