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

func TestAPayoutFallsBackOnlyToARailThatFits(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		cases := []struct{ can, want string }{
			{`,"bankCodes":"NG"`, "COMMITTED"},
			{`,"bankCodes":"BIC"`, "does not declare the same bankCodes"},
			{`,"requires":{"payout":["bankCode"]}`, "does not declare the same bankCodes"},
			{``, "does not declare the same bankCodes"},
			{`,"bankCodes":"NG","requires":{"payout":["purpose"]}`, "requires the field purpose"},
		}
		s := setup{can: `,"bankCodes":"NG"`}
		for i, c := range cases {
			second := &adapter{onSend: done, onQuery: none, capabilities: `{"operations":["payout"]` + c.can + "}"}
			s.rail += fmt.Sprintf("}, {id: second%d, kind: http, url: %q", i, hubtest.NewServer(t, second).URL)
		}
		s.tenant = ", routes: [{currency: USD, rails: [acme], decision: pick}]"
		s.args = decisionFile(t, `["acme", "second" + payee.partyIdentifier]`)
		h := start(t, s)
		h.adapter.respond(rejected, rejected)
		for i, c := range cases {
			body := strings.Replace(bankBody(adaAtHerBank, ""), `0123450000","fspId":"acme`, fmt.Sprint(i), 1)
			testkit.Contains(t, c.want, statusOf(h, h.Begin(h.nextID(), body)))
		}
		h.expectBooks("green-1 990.00")
	})
}

func TestAPayoutWaitsForFloatIfNoFallbackFits(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const lowFloat = `{"state":"rejected","halted":true,"scope":"amount"}`
		second := &adapter{onSend: done, onQuery: none, capabilities: `{"operations":["payout"],"bankCodes":"BIC"}`}
		h := start(t, setup{
			can:    `,"bankCodes":"NG"`,
			rail:   fmt.Sprintf("}, {id: second, kind: http, url: %q", hubtest.NewServer(t, second).URL),
			tenant: ", routes: [{currency: USD, rails: [acme, second]}]",
		})
		h.adapter.respond(lowFloat, lowFloat)
		id := h.Begin("p", strings.Replace(bankBody(adaAtHerBank, ""), `,"fspId":"acme"`, "", 1))
		time.Sleep(10 * time.Second)
		h.expectBooks("green-1 1000.00 (held 10.00)")
		h.expectSends(1)

		h.adapter.respond(done, none)
		h.onRail("resume", "acme")
		h.await(id, "COMMITTED")
		h.expectSends(2)
	})
}

func TestARailGetsOnlyWhatItCanCarry(t *testing.T) {
	withHub(t, "it declares nothing", setup{}, func(h *hub) {
		h.await(h.Begin("as-always", bankBody(adaAtHerBank, "")), "COMMITTED")
		if a := h.uploadPayroll("wages", "058,Ada Obi,acme"); !strings.Contains(a.Body, "does not read bank codes") {
			h.t.Errorf("the batch gets %d %s", a.Status, a.Body)
		}
	})
	withHub(t, "it requires a name", setup{can: `,"requires":{"payout":["name"]}`}, func(h *hub) {
		if a := h.Post("p", bankBody(adaAtHerBank, "")); a.Status != http.StatusBadRequest {
			h.t.Errorf("a payment with a bank code gets %d %s", a.Status, a.Body)
		}
		refundIncoming(h)
		h.expectAt("/api/v1/transfers?state=ABORTED", "requires the field name")
		h.expectSends(0)
	})
	withHub(t, "its refunds require nothing", setup{can: `,"requires":{"payout":["name"],"refund":[]}`}, func(h *hub) {
		refundIncoming(h)
		h.expectBooks("green-1 1000.00")
	})
}

func refundIncoming(h *hub) {
	id := h.accepted(h.report("R-0", `"account":"green-1"`, "25"))
	h.expectAt("/api/v1/transfers?state=COMMITTED", id)
	h.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/refund", `{"reason":"sold out"}`, asJSON)
}
