//go:build integration || slow

package access

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// waitsForPassword stands in for the flows of a scheme.
const waitsForPassword = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="t"><message id="m" name="password-entry"><extensionElements>
<z:subscription correlationKey="=&quot;redbank/&quot; + transactionId"/></extensionElements></message>
<process id="waits" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="wait"/>
<receiveTask id="wait" messageRef="m"/></process></definitions>`

// wantsPassword is a rail whose collections wait for a one-time password.
func wantsPassword(w http.ResponseWriter, r *http.Request) {
	body := `{"state":"pending","otpRequired":true}`
	if r.URL.Path == "/capabilities" {
		body = `{"operations":["collect"],"idempotent":true}`
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = io.WriteString(w, body)
}

// effects sends working requests, and remembers the effect that the access record of each must have.
type effects struct {
	*hub
	tenant  string
	sent    int
	routes  []string
	records []string
}

func (e *effects) request(request, body string) response {
	e.t.Helper()
	e.sent++
	key := fmt.Sprint("key-", e.sent)
	got := e.send(http.DefaultClient, e.HTTP, request, body,
		"Authorization", e.tokenOfEveryRole(), "Platform-TenantId", e.tenant, "Idempotency-Key", key, "X-CorrelationID", key)
	if got.status >= http.StatusMultipleChoices {
		e.t.Fatalf("%s: %d %s", request, got.status, got.body)
	}
	time.Sleep(time.Second)
	return got
}

// expect requests a route with ids in its path. effect is a regular expression.
func (e *effects) expect(route, body, effect string, ids ...string) response {
	e.t.Helper()
	request, what := route, wildcard.ReplaceAllString(route, `[^/"]+`)
	for _, id := range ids {
		request = strings.Replace(request, wildcard.FindString(request), id, 1)
	}
	e.routes = append(e.routes, route)
	e.records = append(e.records, `"what":"`+what+`",[^{}]*"outcome":"completed"[^{}]*"changes":\[[^\]]*`+effect)
	return e.request(request, body)
}

// actionRoutes returns the routes that respond with an operator action. They note their effect in one place.
func (h *hub) actionRoutes() (routes []string) {
	described, err := openapi3.NewLoader().LoadFromData([]byte(h.as("viewer", "GET /api/v1/openapi.yaml", "").body))
	h.must(err)
	isAction := func(s *openapi3.SchemaRef) bool { return s.Ref == "#/components/schemas/Action" }
	for route, item := range described.Paths.Map() {
		if item.Post == nil || item.Post.Responses.Value("202") == nil {
			continue
		}
		schema := item.Post.Responses.Value("202").Value.Content.Get("application/json").Schema
		if isAction(schema) || slices.ContainsFunc(schema.Value.OneOf, isAction) {
			routes = append(routes, "POST "+route)
		}
	}
	return routes
}

func TestEveryChangeIsRecordedWithItsEffect(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		tenants := `[{id: greenbank, rails: [{id: bank, kind: simulated-bank}],
			grants: [{process: waits, version: v1, payer: green-1, payees: [{type: MSISDN, id: "27713803912"}],
			limit: {period: day, amount: "1", currency: USD}},
			{name: a, process: agreed, from: holder, to: counterparty, most: "1", limit: {period: day, amount: "1", currency: USD}}]}, bluebank,
			{id: redbank, rails: [{id: acme, kind: http, url: "` +
			hubtest.NewServer(t, http.HandlerFunc(wantsPassword)).URL + `"}], flows: {transaction-request: waits,
			party-registration: waits, party-bulk-registration: waits, party-removal: waits, party-holder: waits}}]`
		h, dir := startAudited(t, "--hub.tenants", tenants, "--operations.fourEyes", "[cancel, retry, decide]")
		_, err := h.dial(sdk.WithToken(h.idp.Token("hub"))).Deploy(t.Context(), sdk.Resource{Name: "w.bpmn", Content: []byte(waitsForPassword)})
		h.must(err)
		agreed := strings.NewReplacer(`"waits"`, `"agreed"`, "transactionId", "agreement").Replace(waitsForPassword)
		_, err = h.dial(sdk.WithToken(h.idp.Token("hub"))).Deploy(t.Context(), sdk.Resource{Name: "a.bpmn", Content: []byte(agreed)})
		h.must(err)
		e := &effects{hub: h, tenant: "greenbank"}
		for _, send := range []func(){e.webhooks, e.payments, e.batches, e.staff, e.submissions, e.schemes, e.imports} {
			send()
		}
		h.wantExported(dir, e.records...)
		covered := append(e.routes, h.actionRoutes()...)
		for route, rule := range auth.HTTPRules {
			exempt := rule.Public() || readsOnly.MatchString(route) || unrecorded.MatchString(route) || slices.Contains(auth.Starts, route)
			sameRoute := func(other string) bool { return requestFor(other) == requestFor(route) }
			if !exempt && !slices.ContainsFunc(covered, sameRoute) {
				t.Errorf("%s changes something: let it call auth.NoteEffect, and send it a working request here", route)
			}
		}
		if strings.Contains(h.log.String(), "zqtoken") {
			t.Error("a record has the path of a webhook")
		}
	})
}

func (e *effects) webhooks() {
	receiver := hubtest.NewServer(e.t, http.NotFoundHandler()).URL
	id := e.expect("POST /v1/webhooks", `{"url":"`+receiver+`/zqtoken","types":["payment.committed"]}`,
		"of greenbank to "+strings.TrimPrefix(receiver, "http://")+" is created for the events payment.committed").field("id")
	payment, _ := e.pay("delivered")
	deliveries := func() response { return e.request("GET /v1/webhooks/"+id+"/deliveries", "") }
	testkit.Contains(e.t, payment, func() string { return deliveries().body })
	event := deliveries().values("id")[0]
	e.expect("POST /v1/webhooks/{id}/deliveries/{event}/resend", "", "gets the event "+regexp.QuoteMeta(event), id, event)
	e.expect("POST /api/v1/webhooks/{tenant}/{id}/deliveries/{event}/resend", "", "of greenbank gets the event", "greenbank", id, event)
	e.expect("POST /v1/webhooks/{id}/rotate", "", "has a new secret", id)
	e.expect("PUT /v1/webhooks/{id}", `{"url":"`+receiver+`/zqtoken/2"}`, "is changed, and gets the events of every type", id)
	e.expect("DELETE /v1/webhooks/{id}", "", "webhook "+id+" .* is deleted", id)
}

func (e *effects) payments() {
	waiting := func() string {
		return e.request("POST /v1/payments", with(orderToBlue("1"), `"confirm":true`)).field("id")
	}
	e.expect("POST /v1/processes/{process}/instances", "{}", "waits is started as instance", "waits")
	id := e.request("POST /v1/processes/agreed/instances", `{"holder":{"type":"MSISDN","id":"`+greenPhone+`"}}`).field("agreement")
	e.expect("POST /v1/agreements/{id}/cancel", "", id+" is cancelled", id)
	id = waiting()
	e.expect("POST /v1/payments/{id}/confirm", "{}", id+" is confirmed", id)
	id = waiting()
	e.expect("POST /v1/payments/{id}/cancel", "", id+" is cancelled", id)
	id = waiting()
	e.expect("POST /channel/transfer/{id}/consent", `{"accept":false}`, id+" gets accept=false", id)
	e.tenant = "bluebank"
	request := strings.Replace(orderToBlue("1"), greenPhone+`"`, greenPhone+`","institution":"greenbank"`, 1)
	id = e.request("POST /v1/payments", request).field("id")
	e.tenant = "greenbank"
	e.expect("POST /channel/transactionRequest/{id}/consent", `{"accept":true}`, id+" gets accept=true", id)
}

func (e *effects) batches() {
	later := fmt.Sprintf(`,"executeAt":%q`, time.Now().Add(time.Hour).UTC().Format(time.RFC3339))
	id := e.request("POST /v1/batches", batchToBlue(later)).field("id")
	e.expect("POST /v1/batches/{id}/cancel", "", id+" is cancelled", id)
	failing := func() string {
		return e.request("POST /v1/batches", strings.Replace(batchToBlue(""), bluePhone, unknownPhone, 1)).field("id")
	}
	id = failing()
	e.awaitBatch(id, `"failed":1`)
	draft := e.expect("POST /api/v1/batches/{id}/retry", "{}", "is held for an approval", id).field("batchId")
	e.expect("POST /api/v1/batches/{id}/reject", "", draft+" is rejected", draft)
	e.awaitBatch(id, `"COMPLETED"`)
	e.expect("POST /api/v1/batches/{id}/dismiss-failed-rows", "", id+" are dismissed", id)
	id = path.Base(e.expect("POST /batchtransactions/{id}/retry", "{}", "retries rows of the batch "+id, id).field("PollingPath"))
	e.awaitBatch(id, `"failed":1`)
	e.expect("POST /v1/batches/{id}/retry", "{}", "retries rows of the batch "+id, id)
	e.expect("POST /api/v1/batches", payroll(bluePhone, "7"), "is held for an approval")
}

func (e *effects) staff() {
	file := []byte("id,amount\nX1,5\n")
	statement := `"tenantId":"greenbank","statement":{"currency":"USD","content":"` + base64.StdEncoding.EncodeToString(file) + `"}`
	e.expect("POST /api/v1/statements/preview", "{"+statement+"}", "nothing is changed")
	e.expect("POST /api/v1/reconciliations", `{"date":"`+time.Now().UTC().Format(time.DateOnly)+`",`+statement+"}",
		fmt.Sprintf("of greenbank for .*sha256:%x is uploaded", sha256.Sum256(file)))
	layout := strings.Replace(statement, `{"currency"`, `{"columns":{"id":"id"},"saveAs":"own","currency"`, 1)
	e.request("POST /api/v1/reconciliations", `{"date":"`+time.Now().UTC().Format(time.DateOnly)+`",`+layout+"}")
	time.Sleep(10 * time.Second) // The run saves the layout when it ends.
	e.expect("POST /api/v1/statement-layouts/{tenant}/delete", `{"name":"own"}`, "of greenbank is deleted", "greenbank")
	e.expect("POST /inbox/v1/messages", `{"tenant":"greenbank","name":"n","key":"k","id":"1","source":"x","channel":"x"}`, "is stored as")

	const incident = `{"incident":{"key":1,"jobKey":1,"newRetries":1}}`
	e.expect("POST /channel/job/resolve", incident, "is requested: retry")
	e.expect("POST /channel/workflow/resolve", strings.Replace(incident, `"key":1`, `"key":2`, 1), "is requested: retry")
	e.expect("POST /channel/transaction/{id}/resolve", `{"a":1}`, "is requested: decide", "1")
	action := e.expect("POST /channel/workflow/{key}/cancel", "", "is requested: cancel", "1").field("actionId")
	e.expect("POST /api/v1/actions/{id}/refuse", `{"reason":"test"}`, action+" .*approve=false", action)
	e.expect("POST /api/v1/rails/{tenant}/{rail}/pause", `{"reason":"test"}`, "is requested: pause-rail", "redbank", "acme")
	e.expect("POST /api/v1/rails/{tenant}/{rail}/resume", `{"reason":"test"}`, "is requested: resume-rail", "redbank", "acme")
}

func (e *effects) submissions() {
	e.request("POST /v1/payments", `{"from":{"type":"MSISDN","id":"`+greenPhone+`"},
		"to":{"type":"MSISDN","id":"254700000009","institution":"bank"},"amount":"1","currency":"USD"}`)
	id := e.request("GET /api/v1/submissions", "").values("id")[0]
	const one = "POST /api/v1/submissions/{tenant}/{rail}/{id}"
	e.expect(one+"/seal", `{"reason":"test"}`, "is requested: seal-submission", "greenbank", "bank", id)
	e.expect(one+"/download", "{}", id+" is downloaded", "greenbank", "bank", id)
}

func (e *effects) schemes() {
	e.tenant = "redbank"
	const party, account = `"idType":"MSISDN","idValue":"` + greenPhone + `"`, `,"accountId":"1"`
	e.expect("POST /channel/partyRegistration", "{"+party+account+"}", "party-registration .* is started")
	e.expect("POST /channel/partyRegistration/bulk", `{"parties":[{`+party+account+"}]}", "party-bulk-registration .* is started")
	e.expect("POST /channel/partyRegistration/removal", "{"+party+"}", "party-removal .* is started")
	e.expect("POST /channel/partyRegistration/holder", "{"+party+"}", "party-holder .* is started")
	e.expect("POST /v1/registrations", `{"parties":[{"type":"MSISDN","id":"`+greenPhone+`"}],"remove":true}`, "party-removal .* is started")
	request := strings.Replace(transferBody, greenPhone+`"`, greenPhone+`","fspId":"greenbank"`, 1)
	id := e.request("POST /channel/transactionRequest", request).field("transactionId")
	e.expect("POST /channel/transactionRequest/{id}/authorization", `{"response":"RESEND"}`, "gets the authorization RESEND", id)

	e.request("POST /api/v1/ledgers/redbank/accounts", `{"reason":"test","account":"shop","displayName":"Shop","currency":"USD",
		"aliases":[{"partyIdType":"ACCOUNT_ID","partyIdentifier":"shop"}]}`)
	id = e.request("POST /v1/payments", `{"from":{"type":"MSISDN","id":"254700000009","institution":"acme"},
		"to":{"type":"ACCOUNT_ID","id":"shop"},"amount":"1","currency":"USD"}`).field("id")
	e.expect("POST /channel/collection/{id}/otp", `{"otp":"1234"}`, id+" gets a one-time password", id)
}
