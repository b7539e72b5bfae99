//go:build integration || slow

package rails

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestRejectedIncomingMoneyStaysWhole(t *testing.T) {
	for _, c := range []struct{ name, account, amount, want string }{
		{"screening rejects it", "green-shop", "100", "green-1 1000.00, green-suspense 100.00"},
		{"it has no account", "typo", "50", "green-1 1000.00, green-suspense 50.00"},
		{"it is allowed", "green-shop", "50", "agent 30.00, green-1 1000.00, green-fees 2.00, green-shop 18.00"},
	} {
		t.Run(c.name, func(t *testing.T) {
			hubtest.Test(t, func(t *testing.T) {
				h := start(t, setup{tenant: ", flows: {incoming-payment: paybill}, hooks: {payee: {screening: {decision: screen}}}"})
				openCustomer(h, "greenbank", "agent", partner)
				deploy(h, sampleFlow("paybill-with-commission"))
				deploy(h, table(t, "screen", "number(payment.amount.amount)", "> 50", "false", "true"))
				h.await(h.accepted(h.report("R-1", `"account":"`+c.account+`"`, c.amount)), "COMMITTED")
				h.expectBooks(c.want)
				h.ExpectReconciled("greenbank", "")
			})
		})
	}
}

func TestRejectedCollectedMoneyStaysWhole(t *testing.T) {
	fee, reserve := moneyTask("fee", "{amount: 2}"), moneyTask("reserve", "")
	set := func(name, value string) string {
		return `<scriptTask ID><extensionElements><z:script expression='=` + value + `' resultVariable="` + name + `"/>` +
			`</extensionElements></scriptTask>`
	}
	code, essay := set("errorCode", `"NO"`), set("errorMessage", `string join(for i in 1..20000 return "word")`)
	for _, c := range []struct{ name, flow, standing, want string }{
		{"the flow sets an error", sampleFlow("collection-rejected"), "OPEN", "green-suspense 40.00"},
		{"the error has a long message", flowOf(t, "escrow", reserve, code, essay), "OPEN", "green-suspense 40.00"},
		{"the flow clears its error", flowOf(t, "escrow", code, reserve, set("errorCode", "null")), "OPEN", "green-shop 40.00"},
		{"the flow releases", flowOf(t, "escrow", fee, reserve, moneyTask("release", "")), "OPEN", "green-suspense 42.00"},
		{"the account was closed", flowOf(t, "escrow", fee, transferTask), "CLOSED", "green-suspense 42.00"},
		{"the flow just ends", flowOf(t, "escrow", reserve), "OPEN", "green-shop 40.00"},
	} {
		t.Run(c.name, func(t *testing.T) {
			hubtest.Test(t, func(t *testing.T) {
				h := start(t, setup{rail: ", pollEvery: 1s", tenant: ", flows: {rail-collection: escrow}"})
				deploy(h, c.flow)
				h.adapter.respond(pending, pending)
				id := h.collect("acme", "green-shop", "40")
				h.awaitOrder()
				h.Ask(http.MethodPut, "/sim/ledgers/greenbank/accounts/green-shop/standing", `{"standing":"`+c.standing+`"}`)
				h.adapter.respond(done, done)
				h.await(id, "COMMITTED")
				h.expectBooks("green-1 1000.00, " + c.want)

				if strings.Contains(c.want, "suspense") { // Only an operator refunds money in suspense.
					h.expectAt("/api/v1/suspense", id)
					h.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/refund", `{"reason":"r"}`, asJSON)
				} else {
					h.accepted(h.Ask(http.MethodPost, "/channel/transfer/"+id+"/refund", "{}", asJSON, asGreenbank, "X-CorrelationID: back"))
				}
				h.expectBooks("green-1 1000.00")
			})
		})
	}
}

func TestMoneyLeavesSuspenseOnceAndWithoutAFee(t *testing.T) {
	bodies := map[string]string{"assign": `{"reason":"r","account":"green-shop"}`, "refund": `{"reason":"r"}`}
	for verb, want := range map[string]string{
		"assign": "green-1 1000.00, green-shop 20.00, green-suspense 50.00",
		"refund": "green-1 1000.00, green-suspense 50.00",
	} {
		t.Run(verb, func(t *testing.T) {
			hubtest.Test(t, func(t *testing.T) {
				h := start(t, setup{tenant: ", hooks: {payer: {fees: {decision: tariff}}, payee: {fees: {decision: tariff}}}"})
				deploy(h, table(t, "tariff", "role", `"payer"`, "2", "1"))
				own, other := h.accepted(h.report("IN-1", `"account":"typo"`, "20")), h.accepted(h.report("IN-2", `"account":"typo"`, "50"))
				h.expectBooks("green-1 1000.00, green-suspense 70.00")
				h.expectAt("/api/v1/transfers?error=suspense&state=COMMITTED", own, other)
				for _, verb := range []string{verb, "assign", "refund"} {
					h.Ask(http.MethodPost, "/api/v1/transfers/"+own+"/"+verb, bodies[verb], asJSON)
					h.expectBooks(want)
				}
			})
		})
	}
}

func TestNoOrderPaysFromASuspenseAccount(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", suspenseAccounts: {USD: waiting}"})
		openCustomer(h, "greenbank", "waiting", partner)
		arrived := h.accepted(h.report("IN-1", `"account":"typo"`, "20"))
		h.expectAt("/api/v1/suspense", arrived)
		const order = `{"from":{"type":"MSISDN","id":"` + partner + `"},"to":{"type":"MSISDN","id":"27710101999"},"amount":"5","currency":"USD"}`
		got := h.Ask(http.MethodPost, "/v1/payments", order, asJSON, asGreenbank, "Idempotency-Key: k", "Prefer: wait=10")
		if !strings.Contains(got.Body, "the payer is a suspense account") {
			t.Errorf("the order gets %s", got.Body)
		}
		got = h.Ask(http.MethodPost, "/api/v1/transfers/"+arrived+"/assign", `{"reason":"r","account":"green-shop"}`, asJSON)
		if got.Status >= http.StatusBadRequest {
			t.Fatalf("the assignment gets %s", got.Body)
		}
		h.expectBooks("green-1 1000.00, green-shop 20.00")
		into := strings.NewReplacer(`"from"`, `"to"`, `"to"`, `"from"`, partner+`"`, partner+`","institution":"greenbank"`).Replace(order)
		got = h.Ask(http.MethodPost, "/v1/payments", into, asJSON, asGreenbank, "Idempotency-Key: into", "Prefer: wait=10")
		if !strings.Contains(got.Body, "the account is a suspense account") {
			t.Errorf("the order to pay into it gets %s", got.Body)
		}
		const funding = "account fund waiting --tenant greenbank --currency USD --amount 1 --reference f --reason r --dry-run"
		expectText(t, h.run(strings.Fields(funding)...), "suspense account")
	})
}

func TestOnlyAnOperatorRefundsMoneyInSuspense(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", suspenseAccounts: {USD: waiting}"})
		openCustomer(h, "greenbank", "waiting", partner)
		arrived := h.accepted(h.report("IN-1", `"account":"typo"`, "20"))
		h.expectAt("/api/v1/suspense", arrived)
		named := h.accepted(h.report("IN-2", `"account":"waiting"`, "5"))
		h.await(named, "COMMITTED")
		h.expectAt("/api/v1/suspense", named)
		for _, route := range []string{
			"/v1/payments/" + arrived + "/refunds", "/channel/transfer/" + arrived + "/refund", "/v1/payments/" + named + "/refunds",
		} {
			got := h.Ask(http.MethodPost, route, "{}", asJSON, asGreenbank, "Idempotency-Key: k", "X-CorrelationID: c")
			if got.Status < http.StatusBadRequest || !strings.Contains(got.Body, "only an operator can refund it") {
				t.Errorf("%s gets %d %s", route, got.Status, got.Body)
			}
		}
		got := h.Ask(http.MethodPost, "/api/v1/transfers/"+arrived+"/refund", `{"reason":"r"}`, asJSON)
		if got.Status >= http.StatusBadRequest {
			t.Fatalf("the operator's refund gets %s", got.Body)
		}
		h.expectAt("/api/v1/transfers/"+arrived+"/record", `"refunded":"20.00"`)
	})
}
