//go:build integration || slow

package access

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// unmarked are the fields that cannot take a mark, or that stay readable on purpose, by their name or the end of their path. nil leaves
// a field out. Every other text of a request gets a mark, so a new field is tested without being listed.
var unmarked = map[string]any{
	"amount": "1", "currency": "USD", "type": "MSISDN", "from.id": greenPhone, "to.id": bluePhone,
	"from.institution": "greenbank", "to.institution": "bluebank", "tenantId": "greenbank",
	"subId": nil, "bankCode": nil, "executeAt": nil, "expiresAt": nil, // these would change where or when the payment goes
	"kind": nil, "program": nil, // These would change who pays.
	"amountType": nil, "authenticationType": nil, "payerCurrency": nil, // These are codes, and only a Mojaloop payment may have them.
	"registeringInstitution": "registry", "purpose": "SALA", "reference": "r-17", "reason": "test", "country": "CH",
	"payments.from.address": nil, // A batch has none.
}

// marked returns a value of a schema with a mark in every text.
func (file openAPI) marked(schema map[string]any, path string) any {
	name := path[strings.LastIndex(path, ".")+1:]
	for end, value := range unmarked {
		if strings.HasSuffix(path, "."+end) && (value == nil || file.at(schema)["type"] != "object") {
			return value
		}
	}
	switch properties := file.at(schema, "properties"); {
	case properties != nil:
		object := map[string]any{}
		for name := range properties {
			if value := file.marked(file.at(properties, name), path+"."+name); value != nil {
				object[name] = value
			}
		}
		return object
	case file.at(schema)["type"] == "object":
		return map[string]any{"zqkey": "Zq" + name}
	case file.at(schema)["type"] == "array":
		return []any{file.marked(file.at(schema, "items"), path)}
	case file.at(schema)["type"] == "string":
		return "Zq" + name
	}
	return nil
}

var personInPath = regexp.MustCompile(`(/parties/\{\w+\}|/validate/\{\w+\}|/accounts)/\{\w+\}`)

// sendMarksEverywhere sends marks in the path, the query and the body of every route, with and without the right to call it.
func (h *hub) sendMarksEverywhere(bodies map[string]string) {
	for _, pattern := range append(slices.Sorted(maps.Keys(auth.HTTPRules)), "GET /unknown/") {
		request := requestFor(personInPath.ReplaceAllString(pattern, "$1/Zqpath"))
		body := bodies[requestFor(pattern)]
		if strings.HasSuffix(request, "/") {
			request += "Zqpath"
		}
		if auth.HTTPRules[pattern].Action == auth.Simulate || strings.HasPrefix(pattern, "GET /auth/") {
			continue // these move the clock, or leave the hub
		}
		send := func(token, query string) {
			h.send(http.DefaultClient, h.HTTP, request+query, body,
				"Authorization", token, "Platform-TenantId", "greenbank", "X-CorrelationID", pattern, "Idempotency-Key", "everywhere")
		}
		send(h.tokenOfEveryRole(), "")
		send(h.tokenOfEveryRole(), "?q=Zqquery")
		if strings.Contains(request, "Zqpath") { // few enough for the rate limit of recorded denials
			send("Bearer "+h.idp.Token("no-role"), "?q=Zqquery")
			send("Bearer unknown", "?q=Zqquery")
		}
	}
}

func TestMarkedFieldsOfEveryRouteStayInside(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		masked, unmasked := t.TempDir(), t.TempDir()
		const filter = "filter: {records: [event, command, rejection], include: [usual, job_batch, journal, message_memory]}"
		h := start(t, newProvider(t), "--log.level", "debug", "--exporters", fmt.Sprintf(
			"[{kind: file, dir: %s, payments: true, %[3]s}, {kind: file, id: plain, dir: %[2]s, mask: false, %[3]s}]", masked, unmasked, filter))
		bodies := map[string]string{}
		h.eachDocumentedRequest(func(request string, file openAPI, schema map[string]any) {
			body, err := json.Marshal(file.marked(schema, ""))
			h.must(err)
			bodies[request] = string(body)
		})
		post := func(tenant, request, body string) string {
			return h.want(http.StatusCreated, h.as("payment-client", request, body,
				"Platform-TenantId", tenant, "Idempotency-Key", requestFor(request)[6:], "Prefer", "wait=5")).field("id")
		}
		paid := post("greenbank", "POST /v1/payments", bodies["POST /v1/payments"])
		post("bluebank", "POST /v1/payments/"+paid+"/refunds", bodies["POST /v1/payments/1/refunds"])
		post("greenbank", "POST /v1/batches", bodies["POST /v1/batches"])
		post("bluebank", "POST /v1/payments", bodies["POST /v1/payments"]) // a request to pay
		h.sendMarksEverywhere(bodies)
		time.Sleep(20 * time.Second)
		plain := h.exported(unmasked)
		for _, mark := range []string{"Zqdescription", "Zqname", "Zqattributes", "Zqmetadata"} {
			if !strings.Contains(plain, mark) {
				t.Errorf("%s did not reach the log", mark)
			}
		}
		for where, text := range map[string]string{"the masked stream": h.exported(masked), "the log": h.log.String()} {
			for line := range strings.Lines(strings.ToLower(text)) {
				if !strings.Contains(line, "zq") && !strings.Contains(line, greenPhone) { // the patterns are slow
					continue
				}
				// A long path looks like random text.
				if leak := planted.FindString(withoutRandomText(strings.ReplaceAll(line, "zqpath", " zqpath "))); leak != "" {
					t.Errorf("%s: %s", where, leak)
				}
			}
		}
	})
}
