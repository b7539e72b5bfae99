//go:build integration || slow

package rails

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows"
)

func TestAConsentThatOnlyAFlowClaimsPaysNothing(t *testing.T) {
	inAMinute := func() string { return `,"expiresAt":"` + time.Now().Add(time.Minute).Format(time.RFC3339) + `"` }
	withHub(t, "on a timeout", setup{}, func(h *hub) {
		green, blue := v1Clients(h)
		request := func() string {
			return blue.payment("POST /payments", v1Order(greenParty, blueParty, "10", inAMinute())).ID
		}
		green.payment("POST /payments/"+request()+"/confirm", "{}", `"state":"COMMITTED"`)
		consent := h.Ask(http.MethodPost, "/channel/transactionRequest/"+request()+"/consent", `{"accept":true}`, asJSON, asGreenbank)
		expectResponse(h.t, "the consent", consent, 200, "")
		h.expectBooks("green-1 980.00")

		released, _ := flows.Find(flows.RequestToPay)
		const timeout = `{outcome: "rejected", code: "TIMEOUT", reason: "the payer did not answer in time", source: "timer"}`
		const toDeclined = `sourceRef="no_answer" targetRef="declined"`
		mistaken := strings.NewReplacer(timeout, `{outcome: "done"}`, toDeclined, `sourceRef="no_answer" targetRef="start_transfer"`)
		deploy(h, writeModel(h.t, "request.bpmn", mistaken.Replace(string(released.BPMN()))))
		ignored := request()
		time.Sleep(2 * time.Minute)
		blue.payment("GET /payments/"+ignored, "", `"state":"ABORTED"`)
		green.payment("GET /payments/"+ignored, "", "no consent of the payer is on record")
		h.expectBooks("green-1 980.00")
	})
}
