//go:build integration || slow

package rails

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

func statusOf(h *hub, id string) func() string {
	return func() string { return h.Ask(http.MethodGet, "/channel/transfer/"+id, "", asGreenbank).Body }
}

func TestACollectionShowsItsPayersAction(t *testing.T) {
	const wantsOTP = `{"state":"pending","otpRequired":true,"payerMessage":"Enter the code"}`
	passwords := map[string]string{"wrong": strings.Replace(wantsOTP, "Enter the code", "Try again", 1), "right": pending, "broken": lost}
	withHub(t, "on one hub", setup{onPost: passwords}, func(h *hub) {
		h.adapter.respond(`{"state":"pending","providerReference":"P1","redirectUrl":"https://checkout.example/abc123"}`, pending)
		const byEmail = `{"payer":[{"key":"EMAIL","value":"ada@mail.example"},{"key":"ACCOUNTID","value":"green-shop"}],` +
			`"payerDetails":{"name":"Ada Obi"},"amount":{"amount":"7","currency":"USD"}}`
		id := h.accepted(h.Ask(http.MethodPost, "/channel/collection", byEmail, asJSON, asGreenbank,
			"X-CorrelationID: c", "X-Payment-Scheme: acme"))
		if o := h.awaitOrder(); o.Party["partyIdType"] != "EMAIL" || o.Name != "Ada Obi" {
			h.t.Errorf("the rail got %+v", o)
		}
		time.Sleep(6 * time.Second) // a query without the address keeps it
		testkit.Contains(h.t, `"nextAction":{"type":"redirect","url":"https://checkout.example/abc123"}`, statusOf(h, id))

		h.adapter.respond(pending, wantsOTP)
		testkit.Contains(h.t, `"nextAction":{"type":"otp","message":"Enter the code"}`, statusOf(h, id))
		h.adapter.respond(pending, pending)
		for _, c := range []struct {
			otp      string
			status   int
			asksMore bool
		}{
			{"", http.StatusBadRequest, false},
			{"broken", http.StatusServiceUnavailable, false},
			{"wrong", http.StatusOK, true},
			{"right", http.StatusOK, false},
			{"right", http.StatusConflict, false},
		} {
			a := h.Ask(http.MethodPost, "/channel/collection/"+id+"/otp", `{"otp":"`+c.otp+`"}`, asJSON, asGreenbank)
			if a.Status != c.status || strings.Contains(a.Body, "Try again") != c.asksMore {
				h.t.Errorf("the password %q gets %d %s", c.otp, a.Status, a.Body)
			}
		}
		h.adapter.respond(pending, done)
		h.expectBooks("green-1 1000.00, green-shop 7.00")

		h.adapter.respond(`{"state":"pending","providerReference":"P2","redirectUrl":"ftp://checkout.example"}`, pending)
		status := statusOf(h, h.collect("acme", "green-shop", "1"))
		if testkit.Contains(h.t, `"P2"`, status); strings.Contains(status(), "nextAction") {
			h.t.Errorf("the caller sees an invalid address: %s", status())
		}
	})
}

func TestAFeeHookPassesAQuotedChargeOn(t *testing.T) {
	s := setup{
		can: `,"chargeQuote":true`, tenant: ", hooks: {payer: {fees: {decision: pick}}}",
		args:   decisionFile(t, "number(payment.railCharge.amount)"),
		onPost: map[string]string{`"10.00"`: `{"state":"done","charge":{"amount":"0.25","currency":"USD"}}`, `"20.00"`: done},
	}
	withHub(t, "on one hub", s, func(h *hub) {
		testkit.Contains(h.t, `"railCharge":{"amount":"0.25","currency":"USD"}`, statusOf(h, h.payOut("10")))
		testkit.Contains(h.t, "has quoted no charge in USD", statusOf(h, h.payOut("20")))
		h.expectBooks("green-1 989.75, green-fees 0.25")
	})
}
