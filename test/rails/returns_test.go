//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func returned(id, amount string) string {
	return fmt.Sprintf(`{"state":"returned","providerReference":"R-1","returnId":%q,"reason":"the account is closed",`+
		`"returnedAmount":{"amount":%q,"currency":"USD"}}`, id, amount)
}

// reportReturn lets the adapter call back about its first operation, and respond to the query.
func (h *hub) reportReturn(response string) {
	h.t.Helper()
	h.adapter.respond(done, response)
	if status := h.callBack(h.awaitOrder().CallbackURL); status != http.StatusOK {
		h.t.Fatalf("the callback gets %d", status)
	}
	time.Sleep(time.Second)
}

func (h *hub) expectReturns(id, want string) {
	h.t.Helper()
	testkit.Succeeds(h.t, "the returns", func() error {
		var shown struct {
			TransferState string
			Returns       []struct{ State string }
		}
		response := h.Ask(http.MethodGet, "/channel/transfer/"+id, "", asGreenbank)
		response.JSON(h.t, &shown)
		if fmt.Sprint(shown.Returns) != want || shown.TransferState != "COMMITTED" {
			return fmt.Errorf("want %s in %s", want, response.Body)
		}
		return nil
	})
	if strings.Contains(want, "open") {
		h.expectAt("/api/v1/inbox?open=true", "rail.return")
	}
}

func withHub(t *testing.T, name string, s setup, test func(h *hub)) {
	hubtest.Run(t, name, func(t *testing.T) {
		// A payment at midnight may be on another day's statement. The hour passes first, because it would cost a running hub seconds.
		if hubtest.InProcess() {
			time.Sleep(time.Hour)
		}
		test(start(t, s))
	})
}

func TestAReturnedPayoutCreditsItsPayerOnce(t *testing.T) {
	for _, c := range []struct {
		name           string
		reports        []string
		states, wallet string
	}{
		{"in whole, reported twice", []string{returned("A", "10"), returned("A", "10")}, "[{booked}]", "1000.00"},
		{"without an id or an amount", []string{`{"state":"returned"}`}, "[{booked}]", "1000.00"},
		{"less a charge", []string{returned("A", "9.50")}, "[{booked}]", "999.50"},
		{"in two equal parts", []string{returned("A", "4"), returned("B", "4")}, "[{booked} {booked}]", "998.00"},
		{"more than was paid", []string{returned("A", "6"), returned("B", "5")}, "[{booked} {open}]", "996.00"},
		{"one id with two amounts", []string{returned("A", "3"), returned("A", "4")}, "[{booked} {open}]", "993.00"},
		{"first without its id", []string{returned("", "4"), returned("A", "4")}, "[{booked} {open}]", "994.00"},
		{"the query fails at first", []string{lost}, "[{booked}]", "1000.00"},
		{"the rail now calls it rejected", []string{rejected}, "[{open}]", "990.00"},
		{"nothing has changed", []string{done}, "[]", "990.00"},
	} {
		withHub(t, c.name, setup{}, func(h *hub) {
			id := h.payOut("10")
			h.await(id, "COMMITTED")
			for _, report := range c.reports {
				h.reportReturn(report)
			}
			h.adapter.respond(done, returned("late", "10"))
			h.expectReturns(id, c.states)
			h.expectBooks("green-1 " + c.wallet)
			h.expectSends(1)
		})
	}
}

func TestAReturnInOtherCircumstances(t *testing.T) {
	withHub(t, "it comes before the payout is booked", setup{}, func(h *hub) {
		h.adapter.respond(pending, returned("A", "9"))
		h.expectReturns(h.payOut("10"), "[{booked}]")
		h.expectBooks("green-1 999.00")
	})
	withHub(t, "its id belongs to another payment", setup{}, func(h *hub) {
		h.adapter.respond(returned("A", "10"), none)
		h.expectReturns(h.payOut("10"), "[{booked}]")
		h.expectReturns(h.payOut("10"), "[{open}]")
		h.expectBooks("green-1 990.00")
	})
	withHub(t, "the payer is frozen", setup{tenant: ", suspenseAccounts: {USD: green-shop}"}, func(h *hub) {
		h.await(h.payOut("10"), "COMMITTED")
		h.run("account", "block", "green-1", "--tenant", "greenbank", "--reason", "a court order")
		h.reportReturn(returned("A", "10"))
		h.expectBooks("green-1 990.00, green-shop 10.00")
	})
	withHub(t, "an operator and the rail both report it", setup{}, func(h *hub) {
		id := h.payOut("10")
		h.await(id, "COMMITTED")
		h.expectAt("/api/v1/transfers?state=COMMITTED", id)
		report := func(returnID string) {
			h.run("transfer", "return", id, "--return-id", returnID, "--amount", "4", "--reason", "it is on the statement")
		}
		report("A")
		h.reportReturn(returned("B", "4"))
		h.reportReturn(returned("A", "4"))
		h.expectReturns(id, "[{booked} {open}]")
		report("B")
		h.expectReturns(id, "[{booked} {booked}]")
		h.expectBooks("green-1 998.00")
	})
}

func TestTheReturnOfASurplusPayoutCreditsNoCustomer(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, _ := startRouted(t, "")
		h.adapter.respond(rejected, rejected)
		id := h.payRouted("10")
		h.await(id, "COMMITTED")
		h.reportReturn(done)
		h.Await(id, inDoubt("paid twice"))
		h.reportReturn(returned("A", "10"))
		h.expectReturns(id, "[{matched}]")
		h.expectBooks("green-1 990.00")
	})
}

func TestAReversedCollectionDebitsItsPayeeOnce(t *testing.T) {
	for _, c := range []struct {
		name, report  string
		refundedFirst bool
		states, shop  string
	}{
		{"in whole", returned("A", "10"), false, "[{booked}]", "50.00"},
		{"in part", returned("A", "4"), false, "[{booked}]", "56.00"},
		{"it is our own refund", returned("R-1", "10"), true, "[{matched}]", "50.00"},
		{"it may be our own refund", returned("A", "10"), true, "[{open}]", "50.00"},
	} {
		withHub(t, c.name, setup{}, func(h *hub) {
			id := h.collect("acme", "green-shop", "10")
			h.await(id, "COMMITTED")
			h.await(h.collect("acme", "green-shop", "50"), "COMMITTED")
			h.expectAt("/api/v1/transfers?state=COMMITTED", id)
			if c.refundedFirst {
				h.run("transfer", "refund", id, "--reason", "the goods came back")
			}
			h.reportReturn(c.report)
			h.expectReturns(id, c.states)
			if code, out, _ := h.Command("transfer", "refund", id, "--reason", "again"); code == 0 {
				h.t.Errorf("a further refund gives %s", out)
			}
			h.expectBooks("green-1 1000.00, green-shop " + c.shop)
		})
	}
}

func TestADayWithAReturnReconciles(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		mux := http.NewServeMux()
		mux.Handle("/", &adapter{onSend: returned("RT-1", "9.50"), capabilities: `{"operations":["payout"],"statement":true}`})
		mux.HandleFunc("/statement", func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprint(w, `{"movements":[{"kind":"payment","providerReference":"R-1","amount":{"amount":"-10","currency":"USD"}},`+
				`{"kind":"reversal","original":"R-1","providerReference":"RT-1","amount":{"amount":"9.50","currency":"USD"}}]}`)
		})
		const tenants = `[{id: greenbank, rails: [{id: acme, kind: http, url: %q}]}, bluebank]`
		h := startDev(t, "--hub.tenants", fmt.Sprintf(tenants, hubtest.NewServer(t, mux).URL))
		id := h.payOut("10")
		h.expectAt("/api/v1/transfers/"+id, "the rail has returned 9.50 USD of it")
		h.expectBooks("green-1 999.50")
		out := h.run("reconcile", "--tenant", "greenbank", "--date", time.Now().UTC().Format(time.DateOnly), "--rail", "acme", "-o", "json")
		if !strings.Contains(out, "CLEAN") {
			t.Errorf("the report is %s", out)
		}
	})
}

func TestAReturnFreesThePayersLimits(t *testing.T) {
	withHub(t, "by what came back", setup{tenant: `, payerLimits: [{period: day, amount: "10", currency: USD}]`}, func(h *hub) {
		id := h.payOut("10")
		h.await(id, "COMMITTED")
		h.reportReturn(returned("A", "4"))
		h.expectReturns(id, "[{booked}]")
		h.await(h.payOut("4.01"), "ABORTED")
		h.await(h.payOut("4"), "COMMITTED")
	})
}

func TestAReturnAfterTheRetentionIsBookedOnce(t *testing.T) {
	withHub(t, "from every source", setup{args: []string{"--engine.idempotency.retention", "1m"}}, func(h *hub) {
		id := h.payOut("10")
		h.await(id, "COMMITTED")
		h.reportReturn(returned("A", "1"))
		incoming := h.accepted(h.report("I-1", `"account":"green-shop"`, "25"))
		time.Sleep(90 * time.Second)
		h.expectAt("/api/v1/transfers/"+id+"/record", `"journalExpired":true`)
		h.expectAt("/api/v1/transfers/"+incoming+"/record", `"journalExpired":true`)
		for range 2 {
			h.reportReturn(returned("A", "1"))
			h.reportReturn(returned("B", "2"))
			push(h, returned("C", "3"), http.StatusOK)
			push(h, strings.Replace(returned("I", "5"), "R-1", "I-1", 1), http.StatusOK)
			h.run("transfer", "return", id, "--return-id", "D", "--amount", "3.50", "--reason", "it is on the statement")
		}
		push(h, returned("too much", "0.75"), http.StatusOK)
		h.expectAt("/api/v1/inbox?open=true", "rail.return")
		h.expectBooks("green-1 999.50, green-shop 20.00")
	})
}
