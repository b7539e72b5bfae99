//go:build integration || slow

package upgrade

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/payhub/payhub/internal/testkit"
)

// startWithServices starts a hub with maker-checker. Its file has no rail, so only the applied settings let a payment reach one.
func (h *hub) startWithServices() {
	h.start("--data", "services", "--operations.fourEyes", "[refund]", "--operations.approvalTime", century,
		"--hub.callbackProxy", h.outside.proxy, "--hub.tenants", "[greenbank, bluebank]")
}

// settings returns the request that applies the tenants with further settings of greenbank.
func settings(more string) string {
	rail := strings.Replace(railSetting, railKey, "{{secrets.ACME}}", 1)
	document := fmt.Sprintf("hub: {tenants: [{id: greenbank, duplicateBatches: hold, %s, %s%s}, bluebank]}", patient, rail, more)
	return fmt.Sprintf(`{"reason":"test","document":%q}`, document)
}

// order returns a payment of /v1 from greenbank's customer, with further fields.
func order(institution, amount, more string) string {
	return fmt.Sprintf(`{"from":{"type":"MSISDN","id":"27710101999"},"to":{"type":"MSISDN","id":"27713803912","institution":%q},`+
		`"amount":%q,"currency":"USD"%s}`, institution, amount, more)
}

func encoded(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

// create sends an idempotent request of the operator ann, and returns the first value of a field of the response.
func (h *hub) create(key, path, body, field string) string {
	h.t.Helper()
	return h.await(`"`+field+`":"([^"]+)"`, func() string {
		return h.send("POST", path, body, "Idempotency-Key", key, "X-CorrelationID", key, "X-Operator", "ann", "Authorization", "Bearer "+railKey)
	})
}

// approve has the operator bob approve an action, which must succeed.
func (h *hub) approve(action string) {
	h.t.Helper()
	h.awaitGet("/api/v1/actions/"+action, `"state":"WAITING"`)
	h.do("POST", "/api/v1/actions/"+action+"/approve", `{"reason":"checked"}`, "X-Operator", "bob")
	h.awaitGet("/api/v1/actions/"+action, `"state":"DONE"`)
}

// leaveServices stops settings, a webhook, batches, bookings, a return and scheduled payments before their end. The amounts are
// powers of two, so a balance shows what was paid.
func (h *hub) leaveServices() map[string]string {
	ids := map[string]string{}
	h.useRail("done")
	h.startWithServices()
	h.approve(h.create("settings", "/api/v1/settings", settings(""), "id"))
	ids["limit"] = h.create("limit", "/api/v1/settings", settings(`, payerLimits: [{period: day, amount: "1", currency: USD}]`), "id")
	ids["secret"] = h.create("webhook", "/v1/webhooks", `{"url":"http://`+receiverHost+`/events"}`, "secret")

	ids["returned"] = h.create("returned", "/v1/payments", order("acme", "1.00", ""), "id")
	h.awaitGet("/v1/payments/"+ids["returned"], `"state":"COMMITTED"`)
	ids["confirmation"] = h.create("confirmation", "/v1/payments", order("acme", "2.00", `,"confirm":true`), "id")
	h.awaitGet("/v1/payments/"+ids["confirmation"], `"type":"confirm"`)
	ids["suspense"] = h.create("suspense", "/rails/incoming/greenbank/acme", `{"providerReference":"IN-1","account":"mistyped",`+
		`"payer":{"partyIdType":"MSISDN","partyIdentifier":"254708374149"},"amount":{"amount":"128.00","currency":"USD"}}`, "transactionId")
	h.awaitGet("/v1/payments/"+ids["suspense"], `"inSuspense":true`)
	h.leaveBatches(ids)
	h.leaveBookings(ids)

	h.do("PUT", "/sim/faults", `{"faults":[{"kind":"answer-lost-after-commit","target":"greenbank/credit","share":1},`+
		`{"kind":"error-5xx","target":"greenbank/status","share":1}]}`)
	soon := fmt.Sprintf(`,"executeAt":%q`, time.Now().Add(20*time.Second).UTC().Format(time.RFC3339))
	ids["scheduled"] = h.create("scheduled", "/v1/payments", order("bluebank", "16.00", soon), "id")
	ids["scheduled batch"] = h.create("scheduled", "/v1/batches", `{"payments":[`+order("bluebank", "32.00", "")+`]`+soon+`}`, "id")
	h.approve(h.create("return", "/api/v1/transfers/"+ids["returned"]+"/return", `{"reason":"test","returnId":"RT-1"}`, "id"))
	h.awaitGet("/sim/faults", `(?i)"hit": ?[1-9]`)
	h.awaitGet("/v1/payments/"+ids["scheduled"], `"state":"RECEIVED"`)
	h.kill()
	return ids
}

// leaveBatches leaves a duplicate that is held, and a draft whose approval waits.
func (h *hub) leaveBatches(ids map[string]string) {
	rows := `{"payments":[` + order("bluebank", "4.00", "") + `]}`
	h.awaitGet("/batch/Summary/"+h.create("paid", "/v1/batches", rows, "id"), `"successful":1`)
	ids["held"] = h.create("held", "/v1/batches", rows, "id")
	h.awaitGet("/batch/Summary/"+ids["held"], `"HELD"`)
	file := encoded("request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency\n" +
		"1,msisdn,27710101999,msisdn,27713803912,8.00,USD\n")
	ids["draft"] = h.create("draft", "/api/v1/batches", `{"tenantId":"greenbank","fileName":"wages.csv","content":"`+file+`"}`, "batchId")
	ids["pay draft"] = h.create("pay draft", "/api/v1/batches/"+ids["draft"]+"/approve-new-rows", `{"reason":"wages"}`, "id")
}

// leaveBookings leaves a booked charge with its rule, and a credit whose approval waits.
func (h *hub) leaveBookings(ids map[string]string) {
	statement := encoded("id,description,debit,credit,currency\nLOST-1,Deposit,,64.00,USD\nDUTY-1,Stamp duty,0.50,,USD\n")
	h.create("statement", "/api/v1/reconciliations",
		`{"tenantId":"greenbank","date":"2020-01-01","statement":{"name":"acme.csv","rail":"acme","content":"`+statement+`"}}`, "id")
	for _, row := range []string{"LOST-1", "DUTY-1"} {
		testkit.Eventually(h.t, "the break of "+row, func() bool {
			ids[row] = h.breakOf(row)
			return ids[row] != ""
		})
	}
	const book = `{"reason":"test","ids":[%q],%s}`
	h.approve(h.create("charge", "/api/v1/breaks/book", fmt.Sprintf(book, ids["DUTY-1"], `"as":"charge","ruleLimit":"1.00"`), "id"))
	ids["credit"] = h.create("credit", "/api/v1/breaks/book", fmt.Sprintf(book, ids["LOST-1"], `"as":"credit","account":"green-shop"`), "id")
}

// breakOf returns the id of the break that mentions a statement's row.
func (h *hub) breakOf(row string) string {
	var list struct{ Items []json.RawMessage }
	_, body, _ := strings.Cut(h.do("GET", "/api/v1/breaks", ""), " ")
	must(h.t, json.Unmarshal([]byte(body), &list))
	for _, item := range list.Items {
		var found struct{ ID string }
		must(h.t, json.Unmarshal(item, &found))
		if strings.Contains(string(item), row) {
			return found.ID
		}
	}
	return ""
}

// finishServices lets the work of leaveServices finish. Each payment must move its money once.
func (h *hub) finishServices(ids map[string]string) {
	rail := h.useRail("done")
	h.startWithServices()
	h.do("POST", "/v1/payments/"+ids["confirmation"]+"/confirm", "{}")
	h.do("POST", "/api/v1/batches/"+ids["held"]+"/approve", `{"reason":"test"}`, "X-Operator", "ann")
	h.approve(ids["pay draft"])
	h.approve(ids["credit"])
	h.approve(h.create("assign", "/api/v1/transfers/"+ids["suspense"]+"/assign", `{"reason":"test","account":"green-shop"}`, "id"))
	for _, batch := range []string{"held", "draft", "scheduled batch"} {
		h.awaitGet("/batch/Summary/"+ids[batch], `"successful":1`)
	}
	for _, kind := range []string{"confirmation", "scheduled"} {
		h.awaitGet("/v1/payments/"+ids[kind], `"state":"COMMITTED"`)
		h.awaitWebhook(ids["secret"], ids[kind])
	}
	h.awaitGet("/v1/payments?state=COMMITTED&original="+ids["returned"], `"kind":"return"`)
	h.awaitGet("/api/v1/booking-rules/greenbank", ids["DUTY-1"])

	// The rail now reports the return and the deposit that operators have booked.
	receipt := h.awaitGet("/v1/payments/"+ids["returned"], `"providerReference":"([^"]+)"`)
	h.do("POST", "/rails/results/greenbank/acme", `{"providerReference":"`+receipt+`","state":"returned","returnId":"RT-1"}`,
		"Authorization", "Bearer "+railKey)
	h.create("late", "/rails/incoming/greenbank/acme", `{"providerReference":"LOST-1","account":"green-shop",`+
		`"payer":{"partyIdType":"MSISDN","partyIdentifier":"254708374149"},"amount":{"amount":"64.00","currency":"USD"}}`, "transactionId")

	h.approve(ids["limit"])
	h.awaitGet("/v1/payments/"+h.create("over-the-limit", "/v1/payments", order("bluebank", "256.00", ""), "id"), `"state":"ABORTED"`)
	for _, balance := range []string{"934.00", "192.00"} { // the payer and the shop
		h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"`+balance+`","held":"0.00"`)
	}
	h.awaitGet("/sim/ledgers/bluebank/accounts", `"balance":"64.00","held":"0.00"`)
	if n := rail.sends.Load(); n != 1 {
		h.t.Errorf("%d operations were sent to the rail, want only the confirmed payout", n)
	}
}

// awaitWebhook waits for the event that a payment has committed, which must be signed with a secret.
func (h *hub) awaitWebhook(secret, id string) {
	h.t.Helper()
	verifier, err := standardwebhooks.NewWebhook(secret)
	must(h.t, err)
	testkit.Eventually(h.t, "a signed webhook about "+id, func() bool {
		h.outside.mu.Lock()
		defer h.outside.mu.Unlock()
		for _, d := range h.outside.deliveries {
			if strings.Contains(string(d.body), `"payment.committed"`) && strings.Contains(string(d.body), id) {
				return verifier.Verify(d.body, d.header) == nil
			}
		}
		return false
	})
}
