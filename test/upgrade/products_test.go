//go:build integration || slow

package upgrade

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// productsFormat is the first data format whose release has lists of hooks, tallies, agreements and saved layouts.
const productsFormat = 9

// products names what a release has left in the data folder products.
type products struct {
	// Repaid has committed, and its payee's hook waits for the job repay. Reviewed waits for the second screening hook.
	Repaid, Reviewed string
	// StandingOrder and Instalments are agreements. Each has made its first payment, and waits for its second.
	StandingOrder, Instalments string
}

// productSettings give greenbank the hooks, and bluebank the agreements. The standing order's limit never starts again, so it shows
// whether the release's payment still counts.
var productSettings = `hub: {tenants: [
  {id: greenbank, ` + patient + `, ` + strings.Replace(railSetting, railKey, "{{secrets.ACME}}", 1) + `,
    hooks: {
      payer: {
        screening: [{process: screen}, {process: review}],
        fees: [{process: by-count, accounts: {USD: fees}}, {process: excise, id: excise, accounts: {USD: tax}}]},
      payee: {committed: [{process: repay}]}},
    grants: [{name: repayment, process: repay, from: payee, to: payee.creditLine, most: "4",
      limit: {period: ever, count: 9, currency: USD}}]},
  {id: bluebank, grants: [
    {name: order, process: customer-standing-order, from: holder, to: counterparty, most: "9",
      limit: {period: ever, count: 2, currency: USD}},
    {name: purchase, process: instalments, from: {account: loans}, to: counterparty, most: "90",
      limit: &ever {period: ever, count: 3, currency: USD}},
    {name: instalment, process: instalments, from: holder, to: {account: loans}, most: "30", limit: *ever},
    {name: excess, process: instalments, from: {account: loans}, to: holder, most: "90", limit: *ever}]}]}`

func (h *hub) startWithProducts() {
	h.useRail("done")
	h.start("--data", "products", "--hub.tenants", twoBanks)
}

// leaveProducts leaves two payments of 20 from green-1 to the account debtor, a saved layout, and both examples of agreements.
func (h *hub) leaveProducts() (p products) {
	h.startWithProducts()
	for _, account := range []string{"fees", "tax", "debtor", "credit-line"} {
		h.openAccount(account)
	}
	h.act("/api/v1/ledgers/greenbank/accounts/debtor/set", `,"accountAttributes":{"creditLine":"credit-line"}`)
	for _, account := range []string{"loans", "holder", "landlord", "store"} {
		h.run("account", "open", account, "--tenant", "bluebank", "--holder", "Holder", "--currency", "USD", "--alias", "ACCOUNT_ID:"+account,
			"--reason", "test")
	}
	for _, account := range []string{"loans", "holder"} {
		h.do("POST", "/api/v1/ledgers/bluebank/accounts/"+account+"/fund",
			`{"reason":"test","reference":"cash-`+account+`","amount":{"amount":"200.00","currency":"USD"}}`, asBluebank...)
	}
	h.deployProductHooks()
	h.deployAgreements()
	h.applySettings(productSettings)

	h.reconcileGerman("2020-01-01", "BELEG-1", "--column", "id=Beleg", "--column", "debit=Soll", "--column", "credit=Haben",
		"--currency", "USD", "--decimal-mark", ",", "--save-layout", "german")
	h.awaitGet("/api/v1/statement-layouts/greenbank", `"german"`)

	p.Repaid = h.payDebtor("repaid")
	h.complete("review")
	h.awaitGet("/api/v1/jobs", `"repay"`)
	p.Reviewed = h.payDebtor("reviewed")
	h.awaitGet("/api/v1/jobs", `"review"`)

	p.StandingOrder = h.openAgreement("customer-standing-order", "landlord", `{"amount":8,"firstDate":"2030-01-03","months":3}`)
	p.Instalments = h.openAgreement("instalments", "store", `{"price":90}`)
	h.expectBalance("bluebank", "holder", "162.00")
	h.await(`(?s)"COMMITTED".*"COMMITTED".*"COMMITTED"`, func() string { return h.send("GET", "/v1/payments", "", asBluebank...) })
	h.kill()
	return p
}

func scriptTask(variable, expression string) string {
	return fmt.Sprintf(`<scriptTask ID><extensionElements><z:script expression='=%s' resultVariable=%q/></extensionElements></scriptTask>`,
		expression, variable)
}

// deployProductHooks deploys hooks that charge a payer's nth payment n times 0.10, and half of that as a tax. The payee repays 4.
func (h *hub) deployProductHooks() {
	allow := scriptTask("allowed", "true")
	h.deploySequence("screen", allow)
	h.deploySequence("review", serviceTask("review", "{}"), allow)
	h.deploySequence("by-count", serviceTask("payhub.payment.tally", `{name: "paid", key: payment.payerAccount, window: "P10000D"}`),
		scriptTask("fee", "tally.count * 0.1"))
	h.deploySequence("excise", scriptTask("fee", "payment.fees.tariff / 2"))
	h.deploySequence("repay", serviceTask("repay", "{}"),
		serviceTask("payhub.payment.start", `{name: "repayment", grant: "repayment", amount: 4}`))
}

// deployAgreements deploys the examples with other timers. Only the second payment waits, for 30 s, so it is due in the archive.
func (h *hub) deployAgreements() {
	for example, timer := range map[string][2]string{
		"customer-standing-order": {`>=date and time(due + "T09:00:00Z")<`, `>=now() + duration(if month = 1 then "PT30S" else "PT0S")<`},
		"instalments":             {`>P30D<`, `>=duration(if loan.attempt = 2 then "PT30S" else "PT0S")<`},
	} {
		model, err := os.ReadFile(filepath.Join("../../examples", example, example+".bpmn"))
		must(h.t, err)
		before, after, found := strings.Cut(string(model), timer[0])
		if !found {
			h.t.Fatalf("the example %s no longer has the timer %s", example, timer[0])
		}
		h.deployModel([]byte(before + timer[1] + after))
	}
}

func (h *hub) payDebtor(key string) string {
	return h.create(key, "/v1/payments", `{"from":{"type":"MSISDN","id":"27710101999"},`+
		`"to":{"type":"ACCOUNT_ID","id":"debtor","institution":"greenbank"},"amount":"20.00","currency":"USD"}`, "id")
}

// openAgreement opens an agreement of bluebank's account holder, or repeats the request, and returns its id.
func (h *hub) openAgreement(process, counterparty, variables string) string {
	body := fmt.Sprintf(`{"holder":{"type":"ACCOUNT_ID","id":"holder"},"counterparty":{"type":"ACCOUNT_ID","id":%q,"institution":"bluebank"},`+
		`"variables":%s}`, counterparty, variables)
	return h.await(`"agreement":"([^"]+)"`, func() string {
		return h.send("POST", "/v1/processes/"+process+"/instances", body, append(asBluebank, "Idempotency-Key", process)...)
	})
}

// reconcileGerman uploads a statement that only a layout can read. Its one row is an unknown deposit of 1,250.50, which must be a break.
func (h *hub) reconcileGerman(day, row string, layout ...string) {
	file := filepath.Join(h.t.TempDir(), "acme.csv")
	must(h.t, os.WriteFile(file, []byte("Beleg;Soll;Haben\n"+row+";;1.250,50\n"), 0o600))
	args := []string{"reconcile", "--tenant", "greenbank", "--date", day, "--rail", "acme", "--statement", file}
	if out, _ := h.try(append(args, layout...)...); !strings.Contains(out, "BREAKS") { // It exits with an error for a break.
		h.t.Fatalf("the statement has no break: %s", out)
	}
	h.awaitGet("/api/v1/breaks/"+h.await(".+", func() string { return h.breakOf(row) }), `1250\.50`)
}

// finishProducts lets the work of leaveProducts finish, and pays the debtor a third time.
func (h *hub) finishProducts(p products) {
	h.startWithProducts()
	h.finishAgreements(p)

	h.complete("review")
	for range 2 {
		h.complete("repay")
		h.complete("review") // A repayment is screened too.
	}
	for _, id := range []string{p.Repaid, p.Reviewed} {
		h.awaitGet("/v1/payments/"+h.awaitGet("/v1/payments/"+id, `"started":\["([^"]+)"\]`), `"state":"COMMITTED"`)
	}
	third := h.payDebtor("third")
	h.complete("review")
	h.awaitGet("/v1/payments/"+third, `"state":"COMMITTED"`)
	for account, balance := range map[string]string{
		"green-1": "939.10", "fees": "0.60", "tax": "0.30", "debtor": "52.00", "credit-line": "8.00",
	} {
		h.expectBalance("greenbank", account, balance)
	}

	h.reconcileGerman("2020-01-02", "BELEG-2")
	h.awaitGet("/api/v1/incidents", `"items":\[\]`)
}

// finishAgreements checks that the loan is repaid, and that the grant's limit stops the standing order's third payment.
func (h *hub) finishAgreements(p products) {
	completed := p.Instalments + `.*"state":"COMPLETED".*` + p.StandingOrder + `.*"state":"COMPLETED"`
	h.await(completed, func() string { return h.send("GET", "/v1/agreements?account=holder", "", asBluebank...) })
	if again := h.openAgreement("instalments", "store", `{"price":90}`); again != p.Instalments {
		h.t.Errorf("repeating the agreement %s opened %s", p.Instalments, again)
	}
	for account, balance := range map[string]string{"holder": "94.00", "landlord": "16.00", "store": "90.00", "loans": "200.00"} {
		h.expectBalance("bluebank", account, balance)
	}
}
