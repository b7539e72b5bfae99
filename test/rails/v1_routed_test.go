//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestV1CollectsOnTheRailOfARoute(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a := &adapter{onSend: `{"state":"done"}`, onQuery: none, capabilities: `{"operations":["payout","collect"],"idempotent":true}`}
		tenants := fmt.Sprintf(`[{id: greenbank, rails: [{id: first, kind: http, url: %q}, {id: second, kind: http, url: %[1]q}],
			routes: [{prefix: "25", rails: [first]}, {prefix: "25078", rails: [second], collections: true}]}, bluebank]`,
			hubtest.NewServer(t, a).URL)
		green, _ := v1Clients(startDev(t, "--hub.tenants", tenants))
		from := func(phone, more string) string {
			payer := fmt.Sprintf(`{"type":"MSISDN","id":%q%s}`, phone, more)
			return v1Order(payer, `{"type":"ACCOUNT_ID","id":"green-shop"}`, "5", `,"kind":"collection"`)
		}
		const create, collected = "POST /payments", `"kind":"collection","state":"COMMITTED"`
		first := green.withKey("a").payment(create, from("250780000112", ""), collected, `"institution":"second"`, `"rail":"second"`)
		green.withKey("a").payment(create, from("250780000112", ""), first.ID)
		green.payment(create, from("250720000112", ""), collected, `"rail":"first"`)
		green.payment(create, from("250780000112", `,"institution":"first"`), collected, `"rail":"first"`)
		green.problem(create, from(dev.Payer, ""), "no route matches the payer")
		green.problem(create, from(dev.Payee, `,"institution":"bluebank"`), "one of the rails [first second")
	})
}

func TestV1PaysTheBeneficiariesOfAProgramme(t *testing.T) {
	withWelfare(t, "", func(w welfare) {
		green, _ := v1Clients(w.hub)
		const (
			row     = `{"to":{"type":"MSISDN","id":"0495822412"},"amount":"1","currency":"USD"`
			program = `,"program":"SocialWelfare"}`
			unknown = "program is no programme in the tenant's directory"
		)
		green.payment("POST /payments", row+program, `"state":"COMMITTED"`, dev.Payer, dev.Payee)
		green.problem("POST /payments", row+`}`, "from is required")
		green.problem("POST /payments", v1Order(greenParty, blueParty, "1", `,"program":"Social"`), unknown)
		green.problem("POST /payments", v1Order(walletParty, greenParty, "1", strings.TrimSuffix(program, "}")), "only for a transfer")

		var listed, uploaded struct{ ID string }
		green.call("POST /batches", `{"payments":[`+row+`}]`+program, "Batch", &listed, `"program":"SocialWelfare"`)
		green.problem("POST /batches", `{"payments":[`+row+`}]}`, "payments.0.from is required")
		upload := func(program string) dev.Answer {
			return w.Ask(http.MethodPost, "/v1/batches/upload?program="+program, govStackFile("0424942603"),
				"Content-Type: text/csv", asGreenbank, "Idempotency-Key: file")
		}
		expectResponse(t, "a misspelt programme", upload("Social"), http.StatusBadRequest, unknown)
		upload("SocialWelfare").JSON(t, &uploaded)
		w.expectAt("/v1/batches/"+listed.ID+"/result.csv", dev.Payee+",bluebank,1,USD,,COMMITTED")
		w.expectAt("/v1/batches/"+uploaded.ID+"/result.csv", wallet+",acme,10,USD,Welfare,COMMITTED")
		w.expectBooks("green-1 988.00")

		// The tenant holds duplicates, also those of /v1.
		var held struct{ ID string }
		second := strings.Replace(row, `"1"`, `"2"`, 1)
		green.call("POST /batches", `{"payments":[`+row+`},`+second+`}]`+program, "Batch", &held, `"state":"HELD"`)
		w.expectAt("/v1/batches/"+held.ID+"/result.csv", "1,USD,,NOT_STARTED", "2,USD,,NOT_STARTED")
		green.problem("POST /batches/"+held.ID+"/retry", "", "the batch has not started")
		w.Ask(http.MethodPost, "/api/v1/batches/"+held.ID+"/approve-new-rows", `{"reason":"test"}`, asJSON)
		w.expectAt("/v1/batches/"+held.ID+"/result.csv", "1,USD,,SKIPPED", "2,USD,,COMMITTED")
	})
}
