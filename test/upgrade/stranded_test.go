//go:build integration || slow

package upgrade

import (
	"fmt"
	"path/filepath"
	"time"
)

// stranded names the money that the release of data format 5 could not put right.
type stranded struct {
	// Payments has their ids.
	Payments map[string]string
	// OpenedAt is the time of the recording.
	OpenedAt time.Time
	Fineract []recordedRequest
}

// startStranded starts greenbank and bluebank in a Mojaloop scheme, and a lender whose payouts are changed into shillings.
func (h *hub) startStranded() {
	const lender = `suspenseAccounts: {USD: suspense, KES: suspense-kes}, flows: {payout: exchanged-payout}, ` +
		`checks: {exchangeRates: [{from: USD, to: KES, min: "100", max: "200"}]}`
	h.start("--data", "data", "--operations.approvalTime", century, "--hub.tenants", fmt.Sprintf(
		"[{id: greenbank, scheme: mojaloop, %s}, {id: bluebank, scheme: mojaloop, %[1]s}, {id: lender, %[1]s, %s, %s}]",
		railSetting, fineractSetting, lender))
}

// act has the operator ann request an action, and bob approve it if it needs that. fields begin with a comma.
func (h *hub) act(path, fields string) {
	h.t.Helper()
	action := h.create(fmt.Sprint(time.Now().UnixNano()), path, `{"reason":"test"`+fields+`}`, "id")
	if h.awaitGet("/api/v1/actions/"+action, `"state":"(WAITING|DONE)"`) == "WAITING" {
		h.approve(action)
	}
}

func (h *hub) reportDeposit(tenant, receipt, account, amount string) string {
	const report = `{"providerReference":%q,"account":%q,"payer":{"partyIdType":"MSISDN","partyIdentifier":"254708374149"},` +
		`"amount":{"amount":%q,"currency":"USD"}}`
	return h.create(receipt, "/rails/incoming/"+tenant+"/acme", fmt.Sprintf(report, receipt, account, amount), "transactionId")
}

func (h *hub) deposit(tenant, receipt, account, amount string) string {
	id := h.reportDeposit(tenant, receipt, account, amount)
	h.awaitGet("/api/v1/transfers/"+id, `"state":"COMMITTED"`)
	return id
}

// payFrom makes a payment from an account of a tenant to a party of /v1.
func (h *hub) payFrom(tenant, account, to, amount string) string {
	body := fmt.Sprintf(`{"from":{"type":"ACCOUNT_ID","id":%q},"to":%s,"amount":%q,"currency":"USD"}`, account, to, amount)
	id := h.await(`"id":"([^"]+)"`, func() string {
		return h.send("POST", "/v1/payments", body, "Idempotency-Key", account+amount, "Platform-TenantId", tenant)
	})
	h.await(`"state":"COMMITTED"`, func() string { return h.send("GET", "/v1/payments/"+id, "", "Platform-TenantId", tenant) })
	return id
}

// sequel waits for the payment of a kind that follows from an original, in a state, and returns its id.
func (h *hub) sequel(tenant, original, kind, state string) string {
	h.t.Helper()
	return h.await(`"id":"([^"]+)"`, func() string {
		return h.send("GET", fmt.Sprintf("/v1/payments?original=%s&kind=%s&state=%s", original, kind, state), "", "Platform-TenantId", tenant)
	})
}

// reverse has the rail report that it has undone all of what has a receipt.
func (h *hub) reverse(tenant, receipt string) {
	h.do("POST", "/rails/results/"+tenant+"/acme", fmt.Sprintf(`{"providerReference":%q,"state":"returned","returnId":"BACK-%[1]s"}`, receipt),
		"Authorization", "Bearer "+railKey)
}

func (h *hub) leaveSpentDeposit(ids map[string]string) {
	deposit := h.deposit("greenbank", "SPENT", "green-shop", "100.00")
	h.payFrom("greenbank", "green-shop", `{"type":"MSISDN","id":"27710101999","institution":"greenbank"}`, "1.00")
	h.reverse("greenbank", "SPENT")
	ids["spent"] = h.sequel("greenbank", deposit, "return", "IN_DOUBT")
}

func (h *hub) leaveLoans(ids map[string]string) {
	repayment := h.deposit("lender", "REPAID", "loan:000000001", "30.00")
	h.reverse("lender", "REPAID")
	ids["repaid"] = h.sequel("lender", repayment, "return", "IN_DOUBT")

	mistyped := h.deposit("lender", "MISTYPED", "mistyped", "20.00")
	h.act("/api/v1/transfers/"+mistyped+"/assign", `,"account":"loan:000000002"`)
	ids["assigned"] = h.sequel("lender", mistyped, "assignment", "COMMITTED")
}

func (h *hub) leaveExchangedPayout(ids map[string]string) {
	model, err := filepath.Abs("testdata/exchanged-payout.bpmn")
	must(h.t, err)
	h.run("deploy", model, "--address", h.addresses.GRPC)
	ids["exchanged"] = h.payFrom("lender", "savings", `{"type":"MSISDN","id":"254708374149","institution":"acme"}`, "10.00")
	h.reverse("lender", h.awaitGet("/api/v1/transfers/"+ids["exchanged"], `"(R-\d+)"`))
	ids["shillings"] = h.sequel("lender", ids["exchanged"], "return", "COMMITTED")
}

// leaveSchemeRefund has bluebank refund a payout, and an operator report that as its return.
func (h *hub) leaveSchemeRefund(ids map[string]string) {
	payout := h.create("payout", "/v1/payments", order("bluebank", "100.00", ""), "id")
	h.awaitGet("/v1/payments/"+payout, `"state":"COMMITTED"`)
	h.awaitGet("/sim/ledgers/bluebank/accounts", `"balance":"100.00"`)
	h.do("POST", "/channel/transfer/"+payout+"/refund", "{}", "Platform-TenantId", "bluebank", "X-CorrelationID", "back")
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"1001.00"`)
	transfer := h.awaitGet("/v1/payments?kind=incoming", `"id":"([^"]+)","kind":"incoming","state":"COMMITTED"[^{]+\{[^}]+27713803912`)
	// bluebank's incoming payment has the payout's id too.
	instance := h.awaitGet("/api/v1/transfers?tenant=greenbank", payout+`","processInstanceKey":"(\d+)"[^{]+"tenantId":"greenbank"`)
	h.act("/api/v1/transfers/"+instance+"/return", fmt.Sprintf(`,"returnId":%q`, transfer))
	ids["credited twice"] = h.sequel("greenbank", payout, "return", "COMMITTED")
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"1101.00"`)
}

// reconcile uploads bluebank's statement of a day, which has one deposit, in place of any earlier one.
func (h *hub) reconcile(day, reference, amount string) {
	statement := encoded(fmt.Sprintf("Date,Reference,Description,Debit,Credit,Currency\n%s,%s,Deposit,,%s,USD\n", day, reference, amount))
	const upload = `{"tenantId":"bluebank","date":%q,"statement":{"name":"acme.csv","rail":"acme","content":%q,"replace":true}}`
	run := h.create(reference, "/api/v1/reconciliations", fmt.Sprintf(upload, day, statement), "id")
	h.awaitGet("/api/v1/reconciliations/"+run, `"state":"BREAKS"`)
}

// leaveRow credits a row, and again under the reference that it has in the bank's corrected statement.
func (h *hub) leaveRow(day string) {
	h.deposit("bluebank", "NOTIFIED", "blue-1", "1.00") // It gives today a statement too.
	for _, reference := range []string{"FT003AAA", "FT003BBB"} {
		h.reconcile(day, reference, "13.00")
		row := h.await(".+", func() string { return h.breakOf(reference) })
		h.act("/api/v1/breaks/book", fmt.Sprintf(`,"ids":[%q],"as":"credit","account":"blue-1"`, row))
		h.await(reference, func() string { return h.send("GET", "/v1/payments?state=COMMITTED", "", asBluebank...) })
	}
}
