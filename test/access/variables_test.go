//go:build integration || slow

package access

import (
	"net/http"
	"strings"
	"testing"

	"github.com/go-jose/go-jose/v4"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/auth/authtest"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestEveryChangeOfVariablesNeedsAnApproval(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		program := h.dial(sdk.WithToken(h.idp.Token("hub")))
		_, err := program.Deploy(t.Context(), sdk.Resource{Name: "letter.bpmn", Content: []byte(model)})
		h.must(err)
		_, err = program.Create(t.Context(), "letter", map[string]any{}) // without kind, it has an incident
		h.must(err)
		instance := h.instance("letter")
		var incidents []string
		testkit.Eventually(t, "the incident is listed", func() bool {
			incidents = h.as("operator", "GET /api/v1/incidents", "").values("incidentKey")
			return len(incidents) > 0
		})
		const variables = `"variables":{"kind":"mail"}`
		incident := `"incident":{"key":"` + incidents[0] + `","elementInstanceKey":"` + instance + `"}`
		for _, c := range []struct{ request, body string }{
			{"POST /api/v1/instances/" + instance + "/variables", `{"reason":"test",` + variables + `}`},
			{"POST /api/v1/instances/" + instance + "/move", `{"reason":"test","to":"t"}`},
			{"POST /api/v1/incidents/" + incidents[0] + "/resolve", `{"reason":"test",` + variables + `}`},
			{"POST /api/v1/incidents/resolve", `{"reason":"test","filter":{},` + variables + `}`},
			{"POST /channel/workflow/resolve", `{` + incident + `,` + variables + `}`},
			{"POST /channel/transaction/1/resolve", `{"transferState":"COMMITTED"}`},
		} {
			got := h.as("operator", c.request, c.body)
			if got.status != http.StatusAccepted || !strings.Contains(strings.ToUpper(got.body), "WAITING") {
				t.Errorf("%s: %d %.200s", c.request, got.status, got.body)
				continue
			}
			id := append(got.values("actionId"), got.values("id")...)[0]
			h.want(http.StatusOK, h.as("approver", "POST /api/v1/actions/"+id+"/refuse", `{"reason":"test"}`))
			testkit.Eventually(t, "the refusal is listed", func() bool {
				return !strings.Contains(h.as("approver", "GET /api/v1/actions?state=WAITING", "").body, id)
			})
		}
		h.want(http.StatusOK, h.as("operator", "POST /api/v1/incidents/"+incidents[0]+"/resolve", `{"reason":"a retry sets nothing"}`))
	})
}

func TestNobodyEditsTheInputsOfHooksAndBatches(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReviewed(t)
		rows := "id,request_id,payment_mode,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier," +
			"amount,currency,payee_dfsp_id\r\n" +
			"1,r1,closedloop,MSISDN," + greenPhone + ",MSISDN," + bluePhone + ",800.00,USD,bluebank\r\n"
		form := "--b\r\nContent-Disposition: form-data; name=\"data\"; filename=\"rows.csv\"\r\n\r\n" + rows + "\r\n--b--\r\n"
		h.want(http.StatusAccepted, h.as("green-client", "POST /batchtransactions", form,
			"Content-Type", "multipart/form-data; boundary=b", "Platform-TenantId", "greenbank", "X-CorrelationID", "batch"))
		task, review := h.openTask("")
		const smaller = `{"payment":{"amount":{"amount":"8.00","currency":"USD"}}}`
		for _, c := range []struct {
			instance, variables string
			atEngine            bool // whether the engine protects it from programs too
		}{
			{review, smaller, true},
			{review, `{"role":"payee"}`, true},
			{h.instance("payment-hooks"), smaller, true},
			{h.instance("payment-hooks"), `{"allowed":true}`, false},
			{h.instance("batch"), `{"batch":{"id":"another"}}`, true},
			{h.instance("batch"), `{"progress":{"started":0}}`, true},
			{h.instance("hold-reaper"), `{"every":999999999}`, false},
		} {
			got := h.as("operator", "POST /api/v1/instances/"+c.instance+"/variables", `{"reason":"test","variables":`+c.variables+`}`)
			if got.field("state") != "FAILED" {
				t.Errorf("an operator sets %s: %d %s", c.variables, got.status, got.field("state"))
			}
			if !c.atEngine {
				continue
			}
			got = h.as("worker", "PUT /v2/element-instances/"+c.instance+"/variables", `{"variables":`+c.variables+`}`)
			if got.status != http.StatusBadRequest {
				t.Errorf("a worker sets %s: %d", c.variables, got.status)
			}
		}
		h.want(http.StatusBadRequest, h.complete("operator", task, smaller))
	})
}

// withToken sends a request with a token that has the claims of a user, with changes.
func (h *hub) withToken(user string, changes map[string]any, request, body string) response {
	h.t.Helper()
	token := authtest.Sign(h.t, jose.ES256, h.idp.Key(), h.idp.Claims(user, changes))
	return h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", "Bearer "+token)
}

func TestUserIsOnePersonUnderEveryName(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		transaction, _ := h.pay("first")
		const reason = `{"reason":"test"}`
		refund := h.want(http.StatusAccepted, h.as("operator", "POST /api/v1/transfers/"+transaction+"/refund", reason)).field("action", "id")
		const command = "POST /v2/signals/broadcast"
		broadcast := h.held(h.as("operator", command, `{"signalName":"s"}`).body)
		for _, name := range []any{nil, "renamed"} {
			for _, id := range []string{refund, broadcast} {
				claims := map[string]any{"preferred_username": name, "groups": "approver"}
				h.want(http.StatusConflict, h.withToken("operator", claims, "POST /api/v1/actions/"+id+"/approve", reason))
			}
		}
		// Another user who has got the same name neither uses the approval nor withdraws the action.
		namesake := map[string]any{"sub": "another"}
		h.approve(broadcast)
		h.held(h.withToken("operator", namesake, command, `{"signalName":"s"}`).body)
		h.want(http.StatusOK, h.as("operator", command, `{"signalName":"s"}`))
		h.want(http.StatusForbidden, h.withToken("operator", namesake, "POST /api/v1/actions/"+refund+"/refuse", reason))
		h.want(http.StatusOK, h.withToken("operator", map[string]any{"preferred_username": nil},
			"POST /api/v1/actions/"+refund+"/refuse", reason))
	})
}
