//go:build integration || slow

package upgrade

import (
	"fmt"
	"path/filepath"
	"strings"
)

// legsFormat is the first data format whose archive has payments with legs of every kind, in the data folders rails and scheme.
const legsFormat = 3

// patient keeps consents and unsent operations from expiring, however old the archive gets.
const patient = "times: {consentTime: " + century + ", answerTime: " + century + "}"

func (h *hub) startWithRail(greenbank string) {
	h.start("--data", "rails", "--hub.tenants",
		fmt.Sprintf("[{id: greenbank, %s, %s%s}, {id: bluebank, %[1]s}]", patient, railSetting, greenbank))
}

func (h *hub) startWithScheme() {
	h.start("--data", "scheme", "--hub.tenants",
		"[{id: greenbank, scheme: mojaloop, times: {consentTime: "+century+"}}, {id: bluebank, scheme: mojaloop}]")
}

var asBluebank = []string{"Platform-TenantId", "bluebank"}

func confirmed(amount string) string {
	return strings.Replace(transfer(amount), "{", `{"confirm":true,`, 1)
}

// leaveInFlight stops one payment of each kind before its end. The amounts are powers of two, so a balance shows what was paid.
func (h *hub) leaveInFlight(format int) map[string]string {
	ids, rail := map[string]string{}, h.useRail("pending")
	begin := func(kind, path, body string, headers ...string) {
		ids[kind] = h.await(`(?:"transactionId":"|/batch/Summary/)([^"]+)`, func() string {
			return h.do("POST", path, body, append(headers, "X-CorrelationID", kind)...)
		})
	}
	reaches := func(kind, pattern string) { h.awaitGet("/channel/transfer/"+ids[kind], pattern) }

	h.startWithScheme()
	begin("scheme", "/channel/transfer", confirmed("1.00"))
	reaches("scheme", `"confirmation"`)
	h.kill()

	flatFee := ", flows: {payment-transfer: flat-fee}"
	if format >= lineageFormat { // The fee exceeds the default bound.
		flatFee += `, fees: {maxFlat: {USD: "3.00"}}`
	}
	h.startWithRail(flatFee)
	model, err := filepath.Abs("testdata/flat-fee.bpmn")
	must(h.t, err)
	h.run("deploy", model)
	begin("fee", "/channel/transfer", transfer("2.00"))
	reaches("fee", "RESERVED")
	h.kill()

	h.startWithRail("")
	begin("refunded", "/channel/transfer", transfer("4.00"))
	reaches("refunded", "COMMITTED")
	begin("confirmation", "/channel/transfer", confirmed("8.00"))
	reaches("confirmation", `"confirmation"`)
	begin("request", "/channel/transactionRequest", transfer("16.00"), asBluebank...)
	begin("payout", "/channel/transfer", transfer("32.00"), "X-PayeeDFSP-ID", "acme")
	begin("batch", "/batchtransactions", `[{"requestId":"1","paymentMode":"acme","debitParty":[{"key":"msisdn","value":"27710101999"}],`+
		`"creditParty":[{"key":"msisdn","value":"254708374149"}],"amount":"64.00","currency":"USD"}]`, "Type", "raw")
	begin("collection", "/channel/collection", `{"payer":[{"key":"MSISDN","value":"254708374149"},{"key":"ACCOUNTID","value":"green-shop"}],`+
		`"amount":{"amount":"128.00","currency":"USD"}}`, "X-Payment-Scheme", "acme")
	h.await("^3$", func() string { return fmt.Sprint(rail.sends.Load()) })

	h.do("PUT", "/sim/faults", `{"faults":[{"kind":"answer-lost-after-commit","target":"greenbank/credit","share":1},`+
		`{"kind":"answer-lost-after-commit","target":"greenbank/transfer","share":1},`+
		`{"kind":"error-5xx","target":"greenbank/status","share":1}]}`)
	begin("refund", "/channel/transfer/"+ids["refunded"]+"/refund", "{}", asBluebank...)
	begin("incoming", "/rails/incoming/greenbank/acme", `{"providerReference":"IN-1","account":"green-shop",`+
		`"payer":{"partyIdType":"MSISDN","partyIdentifier":"254708374149"},"amount":{"amount":"256.00","currency":"USD"}}`,
		"Authorization", "Bearer "+railKey)
	shop := `{"partyIdInfo":{"partyIdType":"ACCOUNT_ID","partyIdentifier":"green-shop","fspId":"greenbank"}}`
	begin("inside", "/channel/transfer", strings.Replace(transfer("512.00"), payee, shop, 1))
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"768.00"`)
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"488.00"`)
	reaches("inside", `"state":"open"`)
	h.kill()
	return ids
}

// finishInFlight lets the payments of leaveInFlight finish. Each must move its money once.
func (h *hub) finishInFlight(ids map[string]string, format int) {
	const accept = `{"accept":true}`
	rail := h.useRail("done")
	h.startWithRail("")
	h.complete("approve")
	h.do("POST", "/channel/transfer/"+ids["confirmation"]+"/consent", accept)
	h.do("POST", "/channel/transactionRequest/"+ids["request"]+"/consent", accept)
	for _, kind := range []string{"fee", "confirmation", "payout", "collection", "incoming", "inside"} {
		h.awaitGet("/api/v1/transfers/"+ids[kind], `"state":"COMMITTED"`)
	}
	for _, kind := range []string{"request", "refund"} {
		h.await(`"transferState":"COMMITTED"`, func() string { return h.send("GET", "/channel/transfer/"+ids[kind], "", asBluebank...) })
	}
	h.awaitGet("/batch/Summary/"+ids["batch"], `"successful":1`)
	for _, balance := range []string{"363.00", "896.00", "3.00"} { // the payer, the shop and the fee account
		h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"`+balance+`","held":"0.00"`)
	}
	h.awaitGet("/sim/ledgers/bluebank/accounts", `"balance":"26.00","held":"0.00"`)
	if n := rail.sends.Load(); n > 0 {
		h.t.Errorf("%d operations were sent to the rail again", n)
	}
	h.kill()

	h.startWithScheme()
	if format >= servicesFormat { // The payment has recorded the address of the simulated switch, whose port is new.
		h.do("POST", "/api/v1/places/greenbank/confirm-move", `{"reason":"test","rail":"mojaloop"}`, "X-Operator", "ann")
	}
	h.do("POST", "/channel/transfer/"+ids["scheme"]+"/consent", accept)
	h.awaitGet("/channel/transfer/"+ids["scheme"], `"transferState":"COMMITTED"`)
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"999.00","held":"0.00"`)
	h.awaitGet("/sim/ledgers/bluebank/accounts", `"balance":"1.00","held":"0.00"`)
}
