//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestCollection(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{rail: ", pollEvery: 1h"})
		h.adapter.respond(pending, done)
		id := h.collect("acme", "green-shop", "25")
		o := h.awaitOrder()
		if o.Kind != "collect" || o.Party["partyIdentifier"] != wallet {
			t.Errorf("the adapter got %+v", o)
		}
		h.expectBooks("green-1 1000.00")
		h.callBack(o.CallbackURL)
		h.await(id, "COMMITTED")
		if a := h.Ask(http.MethodGet, "/channel/txnState/p1", "", asGreenbank); !strings.Contains(a.Body, "COMMITTED") {
			t.Errorf("txnState is %s", a.Body)
		}

		if got := h.await(h.collect("acme", "4711", "5"), "ABORTED"); got.Code() != "PayeeNotFound" {
			t.Errorf("a collection into an unknown account gives %+v", got.ErrorInformation)
		}
		h.expectSends(1)
		h.adapter.respond(`{"state":"rejected","code":"INSUFFICIENT_FUNDS"}`, none)
		if got := h.await(h.collect("acme", "green-shop", "5"), "ABORTED"); got.Code() != "PayerInsufficientBalance" {
			t.Errorf("a rejected collection gives %+v", got.ErrorInformation)
		}
		h.expectBooks("green-1 1000.00, green-shop 25.00")
	})
}

func TestCollectedMoneyThatCannotBeCreditedGoesToSuspense(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.adapter.respond(pending, pending)
		id := h.collect("acme", "green-shop", "25")
		h.awaitOrder()
		h.Ask(http.MethodPut, "/sim/ledgers/greenbank/accounts/green-shop/standing", `{"standing":"CLOSED"}`)
		h.adapter.respond(pending, done)
		h.await(id, "COMMITTED")
		h.expectBooks("green-1 1000.00, green-suspense 25.00")
	})
}

func TestACollectionUnderAForgottenKeyIsNotCreditedAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{args: []string{"--engine.idempotency.retention", "10s", "--operations.store", "none"}})
		h.adapter.respond(done, done)
		collect := func() string {
			body := `{"payer":[{"key":"MSISDN","value":"` + wallet + `"},{"key":"ACCOUNTID","value":"green-shop"}],` +
				`"amount":{"amount":"25","currency":"USD"}}`
			return h.accepted(h.Ask(http.MethodPost, "/channel/collection", body, asJSON, asGreenbank,
				"X-CorrelationID: may", "X-Payment-Scheme: acme"))
		}
		time.Sleep(time.Second) // a receipt of a full minute would count as one that has only a date
		h.await(collect(), "COMMITTED")
		time.Sleep(time.Minute)
		id := collect()
		time.Sleep(time.Minute)
		if got := h.Show(id); got.Code() != "IN_DOUBT" || !strings.Contains(got.ErrorInformation.ErrorDescription, "the same key") {
			t.Errorf("the second collection is %s %+v", got.TransferState, got.ErrorInformation)
		}
		h.expectBooks("green-1 1000.00, green-shop 25.00")
	})
}

func TestIncomingPaymentIsCreditedOnceAfterItHasExpired(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{args: []string{"--engine.idempotency.retention", "1m"}})
		id := h.accepted(h.report("R-1", toGrace, "25"))
		h.await(id, "COMMITTED")
		time.Sleep(2 * time.Minute)
		if again := h.report("R-1", toGrace, "25"); h.accepted(again) != id {
			t.Errorf("a repeated report gives %s", again.Body)
		}
		if a := h.report("R-1", toGrace, "26"); a.Status != http.StatusConflict {
			t.Errorf("a repeat with another amount gives %d %s", a.Status, a.Body)
		}
		time.Sleep(time.Second)
		h.expectBooks("green-1 1025.00")
	})
}

func TestASecondDepositUnderOneReferenceIsHeldForAnOperator(t *testing.T) {
	const toShop = `"account":"green-shop"`
	for _, c := range []struct {
		name, decision, state, books string
		wait                         time.Duration
	}{
		{"at once", "done", "COMMITTED", "green-1 1025.00, green-shop 25.00", 0},
		{"a duplicate", "rejected", "ABORTED", "green-1 1025.00", time.Second},
		{"after the first has expired", "done", "COMMITTED", "green-1 1025.00, green-shop 25.00", 3 * time.Minute},
	} {
		withHub(t, c.name, setup{args: []string{"--engine.idempotency.retention", "1m"}}, func(h *hub) {
			first := h.accepted(h.report("R-1", toGrace, "25"))
			time.Sleep(c.wait)
			second := h.accepted(h.report("R-1", toShop, "25"))
			h.expectAt("/api/v1/work/items?kind=doubts", second)
			h.expectBooks("green-1 1025.00")
			h.settle(second, c.decision, c.state)
			for range 2 { // Both have left the engine the second time.
				if h.accepted(h.report("R-1", toGrace, "25")) != first || h.accepted(h.report("R-1", toShop, "25")) != second {
					h.t.Error("a repeated report has another payment")
				}
				time.Sleep(3 * time.Minute)
			}
			h.expectAt("/api/v1/work/items?kind=doubts", `"items":[]`)
			h.expectBooks(c.books)
		})
	}
}

func TestIncomingPaymentWithoutAnAccountGoesToSuspense(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.Ask(http.MethodPut, "/sim/ledgers/greenbank/accounts/green-shop/standing", `{"standing":"FROZEN"}`)
		for i, payee := range []string{
			`"payee":{"partyIdType":"MSISDN","partyIdentifier":"0771 typo"}`, `"payee":{"partyIdType":"ACCOUNT_ID","partyIdentifier":""}`,
			`"account":"green 1"`, `"account":".."`, `"account":"green-shop"`, `"account":"opening:USD"`,
		} {
			id := h.accepted(h.report(fmt.Sprint("R-", i), payee, "5"))
			h.await(id, "COMMITTED")
			if a := h.Ask(http.MethodGet, "/channel/transfer/"+id, "", asGreenbank); !strings.Contains(a.Body, `"role":"suspense"`) {
				t.Errorf("the payment to %s is %s", payee, a.Body)
			}
		}
		h.expectBooks("green-1 1000.00, green-suspense 30.00")
	})
}

func TestIncomingPaymentWithoutASuspenseAccountIsInDoubt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", suspenseAccounts: {KES: suspense-kes}"})
		got, _ := h.Await(h.accepted(h.report("R-1", `"account":"typo"`, "5")), func(t dev.Transfer) bool {
			return t.Code() == "IN_DOUBT" && strings.Contains(t.ErrorInformation.ErrorDescription, "suspenseAccounts")
		})
		if got.CompletedTimestamp != nil {
			t.Errorf("the payment is %+v", got)
		}
	})
}

func TestOnlyTheRailsAdapterReportsIncomingPayments(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		valid, key := incomingBody("R-1", toGrace, "5"), "Bearer "+incomingKey
		for _, c := range []struct {
			rail, authorization, body string
			status                    int
		}{
			{"greenbank/acme", "", valid, 401},
			{"greenbank/acme", "Bearer dev", valid, 401},
			{"greenbank/simrail", key, valid, 401},
			{"bluebank/acme", key, valid, 401},
			{"greenbank/acme", key, incomingBody("", toGrace, "5"), 400},
			{"greenbank/acme", key, incomingBody("R-1", toGrace, "-5"), 400},
			{"greenbank/acme", key, incomingBody("R-1", `"note":"no payee"`, "5"), 400},
			{"greenbank/acme", key, incomingBody("R-1", toGrace+`,"account":"green-1"`, "5"), 400},
		} {
			if a := h.Ask(http.MethodPost, "/rails/incoming/"+c.rail, c.body, asJSON, "Authorization: "+c.authorization); a.Status != c.status {
				t.Errorf("%+v gives %d %s", c, a.Status, a.Body)
			}
		}
		time.Sleep(time.Second)
		h.expectBooks("green-1 1000.00")
	})
}

func TestTheCallbackListenerServesRails(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{
			rail: ", pollEvery: 1h", args: []string{"--callbacks-listen", "127.0.0.1:0", "--callbacks.url", "https://hub.example/"},
		})
		h.adapter.respond(pending, done)
		id := h.payOut("10")
		path, isPublic := strings.CutPrefix(h.awaitOrder().CallbackURL, "https://hub.example")

		api := h.Addresses.HTTP
		h.Addresses.HTTP = h.Addresses.Callbacks
		if a := h.Ask(http.MethodPut, path, ""); !isPublic || a.Status != http.StatusOK {
			t.Errorf("the callback to %s gives %d %s", path, a.Status, a.Body)
		}
		h.accepted(h.report("R-2", `"account":"green-shop"`, "7"))
		h.Addresses.HTTP = api
		h.await(id, "COMMITTED")
		h.expectBooks("green-1 990.00, green-shop 7.00")
	})
}

func TestDevHasASimulatedRail(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t)
		for phone, state := range map[string]string{
			wallet: "COMMITTED", "254700000001": "ABORTED", "254700000002": "ABORTED", "254700000003": "COMMITTED",
		} {
			h.await(h.Begin(h.nextID(), payoutBody("simrail", phone, "10")), state)
		}
		h.await(h.collect("simrail", "green-shop", "25"), "COMMITTED")
		body := incomingBody("R-1", `"account":"typo"`, "5")
		h.await(h.accepted(h.Ask(http.MethodPost, "/rails/incoming/greenbank/simrail", body, asJSON, "Authorization: Bearer dev")), "COMMITTED")
		h.expectBooks("green-1 980.00, green-shop 25.00, green-suspense 5.00")
	})
}
