//go:build integration || slow

package access

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestWhoMayOpenSeeAndCancelAnAgreement(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const (
			bounds  = `most: "200", limit: {period: day, amount: "200", currency: USD}}`
			tenants = `[{id: greenbank, grants: [{name: order, process: customer-standing-order, from: holder, to: counterparty, ` + bounds +
				`, {name: purchase, process: instalments, from: {account: green-shop}, to: counterparty, ` + bounds + `]}, bluebank, redbank]`
			order, loan = "POST /v1/processes/customer-standing-order/instances", "POST /v1/processes/instalments/instances"
			body        = `{"holder":{"type":"MSISDN","id":"` + greenPhone + `"},` +
				`"counterparty":{"type":"MSISDN","id":"` + bluePhone + `","institution":"bluebank","name":"Zqname"},` +
				`"variables":{"amount":1,"price":1,"firstDate":"2100-01-01","months":1}}`
		)
		h := startWith(t, newProvider(t), "--hub.tenants", tenants)
		for _, example := range []string{"customer-standing-order", "instalments"} {
			h.run("deployer", "deploy", "../../examples/"+example)
		}
		bank, blue := h.client("bank", "--tenant", "greenbank"), h.client("blue", "--tenant", "bluebank")
		app := h.client("app", "--tenant", "greenbank", "--account", "MSISDN/"+greenPhone)
		shop := h.client("shop", "--tenant", "greenbank", "--account", "ACCOUNT_ID/green-shop")
		h.want(http.StatusCreated, bank("POST /v1/payments", `{"from":{"type":"MSISDN","id":"`+greenPhone+`"},`+
			`"to":{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"},"amount":"5","currency":"USD"}`))
		time.Sleep(2 * time.Second)

		h.want(http.StatusForbidden, shop(order, body))
		h.want(http.StatusForbidden, app(loan, body))
		h.want(http.StatusNotFound, blue(order, body))
		h.want(http.StatusBadRequest, bank(order, `{}`))
		h.want(http.StatusBadRequest, bank(order, strings.Replace(body, greenPhone+`"`, bluePhone+`","institution":"bluebank"`, 1)))
		own, left := h.want(http.StatusCreated, app(order, body)).field("agreement"), h.want(http.StatusCreated, app(order, body))
		borrowed := h.want(http.StatusCreated, bank(loan, body)).field("agreement")
		time.Sleep(2 * time.Second)

		if ids := app("GET /v1/agreements", "").values("id"); !slices.Contains(ids, own) || !slices.Contains(ids, borrowed) {
			t.Errorf("the holder's key lists %v", ids)
		}
		others := shop("GET /v1/agreements", "").body + blue("GET /v1/agreements?account=green-1", "").body
		if strings.Contains(others, "process") {
			t.Errorf("other keys list %s", others)
		}
		h.want(http.StatusNotFound, shop("GET /v1/agreements?account=green-1", ""))
		h.want(http.StatusForbidden, app("POST /v1/agreements/"+borrowed+"/cancel", ""))
		h.want(http.StatusNotFound, shop("POST /v1/agreements/"+own+"/cancel", ""))
		h.want(http.StatusNotFound, blue("POST /v1/agreements/"+own+"/cancel", ""))
		h.want(http.StatusOK, app("POST /v1/agreements/"+own+"/cancel", ""))

		instances := func(user string) string { return h.as(user, "POST /v2/process-instances/search", "{}").body }
		if !strings.Contains(instances("green-operator"), left.field("id")) || strings.Contains(instances("blue-operator"), left.field("id")) {
			t.Error("only the tenant's own staff must see the instance")
		}
		if seen := h.as("viewer", "POST /v2/variables/search", `{"page":{"limit":500}}`).body; strings.Contains(seen, greenPhone) {
			t.Errorf("a viewer sees the holder: %s", seen)
		}
		leftovers := func() string { return h.run("viewer", "apikey", "leftovers", "app", "--tenant", "greenbank") }
		time.Sleep(2 * time.Second)
		if out := leftovers(); !strings.Contains(out, left.field("agreement")) || strings.Contains(out, own) || strings.Contains(out, borrowed) {
			t.Errorf("the key leaves behind\n%s", out)
		}
		h.run("green-operator", "apikey", "stop", "app", "--tenant", "greenbank", "--reason", "leaked")
		testkit.Contains(t, "leaves nothing behind", leftovers)
		if states := bank("GET /v1/agreements", "").values("state"); !slices.Equal(states, []string{"ACTIVE", "CANCELLED", "CANCELLED"}) {
			t.Errorf("the agreements are %v", states)
		}
	})
}
