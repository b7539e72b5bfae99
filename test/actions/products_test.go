//go:build integration || slow

package actions

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// tenProducts are folders of examples.
var tenProducts = strings.Fields("cashback round-up agent-commission overdraft fees-and-limits kyc-tiers manual-review unusual-payments " +
	"routing-by-cost customer-standing-order")

const (
	roundUpHook  = ", {process: round-up}"
	roundUpGrant = `
  - {name: round-up, process: round-up, from: payer, to: payer.savings, most: "1.00", limit: *daily}`
	// productSettings are those of the examples. They lack the rails.
	productSettings = `suspenseAccounts: {USD: suspense}
fees: {accounts: {USD: fees}}
accountAttributes: [agent, creditLimit, savings]
flows: {payment-transfer: overdraft}
routes: [{prefix: "2547", currency: USD, rails: [wallets, switch], decision: cheapest-rail}]
payerLimits:
  - {period: day, amount: "100.00", currency: USD, attribute: tier, value: "1"}
  - {period: day, amount: "1000.00", currency: USD, attribute: tier, value: "2"}
hooks:
  payer:
    screening:
      - {process: manual-review}
      - {process: unusual-payments, exempt: {refunds: true, starts: true, batches: true, agreements: true}}
    fees: {decision: fees-and-limits}
    committed: [{process: cashback}` + roundUpHook + `]
  payee:
    committed: [{process: agent-commission}, {process: overdraft-repayment}]
grants:
  - {name: cashback, process: cashback, from: {account: promotions}, to: payer, most: "5.00",
     limit: &daily {period: day, amount: "200.00", currency: USD}}` + roundUpGrant + `
  - {name: commission, process: agent-commission, from: {account: commissions}, to: payee, most: "5.00", limit: *daily}
  - {name: overdraft, process: overdraft, from: payer.creditLine, to: payer, most: "200.00", limit: *daily}
  - {name: repayment, process: overdraft-repayment, from: payee, to: payee.creditLine, most: "200.00", limit: *daily}
  - {name: order, process: customer-standing-order, from: holder, to: counterparty, most: "500.00", limit: *daily}`
)

// productBank is greenbank on a site. Its books are what every account must have gained since it was funded, in cents.
type productBank struct {
	*scene
	rails         string
	opening, want balances
}

// Two equal customers use every entrance, one before the round-up is removed and one after it.
func TestOneTenantRunsTenProducts(t *testing.T) {
	// PREPARE
	server := ledgertest.PostgresFor(t)
	hubtest.Test(t, func(t *testing.T) {
		h := &hub{test: t, site: &site{dir: t.TempDir(), database: server.URL(""), clients: map[string]*http.Client{}}}
		h.keyFile = h.site.path("node-0/api-keys.json")
		t.Cleanup(h.stopNode)
		time.Sleep(9 * time.Hour)
		h.play("products", func(s *scene) {
			b := openProductBank(s)
			b.apply(productSettings)
			b.useEveryEntrance("premium-ann", true)
			b.order("basic", "shop", "60", "COMMITTED")
			b.expect("the basic tariff", balances{"basic": -6030, "shop": 6000, "fees": 90, "promotions": -60})

			b.apply(strings.NewReplacer(roundUpHook, "", roundUpGrant, "").Replace(productSettings))
			b.useEveryEntrance("premium-bea", false)
			b.await(b.order("basic", "shop", "60", "ABORTED"), "LIMIT_EXCEEDED")
			if running := b.do(client, get("/v1/agreements")).String(); strings.Count(running, `"ACTIVE"`) != 2 {
				b.Errorf("both standing orders must go on: %s", running)
			}
			time.Sleep(5 * time.Second)
			b.expect("a payment beyond its tier", nil)
			if work := b.do(staff, get("/api/v1/work/items")); len(work.items()) > 0 {
				b.Errorf("work is left: %v", work)
			}
		})
	})
}

// useEveryEntrance begins with a customer who has 50.00, a credit line and a flat fee of 0.25.
func (b *productBank) useEveryEntrance(payer string, roundsUp bool) {
	credit := payer + "-credit"
	paid := func(step string, saved int64, changes balances) {
		if roundsUp {
			changes[payer], changes[payer+"-savings"] = changes[payer]-saved, saved
		}
		b.expect(payer+": "+step, changes)
	}
	b.order(payer, "agent", "90", "COMMITTED")
	paid("an overdraft", 0, balances{payer: -5000, credit: -4025, "fees": 25, "agent": 9090, "commissions": -90})

	deposit := post("/rails/incoming/greenbank/wallets", fmt.Sprintf(`{"providerReference":"IN-%s","account":%[1]q,`+
		`"payer":{"partyIdType":"MSISDN","partyIdentifier":%q},"amount":{"amount":"30","currency":"USD"}}`, payer, wallet))
	b.succeeded(deposit, b.send(incomingKey, b.newKey(), deposit))
	paid("an incoming payment", 0, balances{credit: 3000})
	b.order(wallet, payer, "300", "COMMITTED")
	paid("a collection", 0, balances{payer: 28975, credit: 1025})

	b.order(payer, "shop", "20.40", "COMMITTED")
	paid("a transfer", 60, balances{payer: -2045, "shop": 2040, "fees": 25, "promotions": -20})
	b.await(b.order(payer, wallet, "10.50", "COMMITTED"), `"rail":"wallets"`)
	paid("a payout", 50, balances{payer: -1075, "fees": 25})
	b.do(client, post("/v1/batches", `{"payments":[`+productOrder(payer, "shop", "6.50")+","+productOrder(payer, "agent", "7")+`]}`))
	paid("a batch", 50, balances{payer: -1394, "shop": 650, "agent": 707, "fees": 50, "promotions": -6, "commissions": -7})

	large := b.order(payer, wallet, "120", "RECEIVED")
	b.review("manual-review", true)
	paid("a reviewed payout", 0, balances{payer: -12025, "fees": 25})
	b.await(large, `"rail":"switch"`)
	b.order(payer, "shop", "1", "COMMITTED")
	paid("the fifth payment", 0, balances{payer: -99, "shop": 100, "promotions": -1})
	sixth := b.order(payer, "shop", "1.50", "RECEIVED")
	b.review("unusual-payments", false)
	b.await(sixth, "REVIEW_DECLINED")

	const opening = `{"holder":%s,"counterparty":%s,"variables":{"amount":8.5,"firstDate":%q,"months":2}}`
	b.do(client, post("/v1/processes/customer-standing-order/instances", fmt.Sprintf(opening, partyOf(payer), partyOf("shop"), today)))
	paid("a standing order", 50, balances{payer: -867, "shop": 850, "fees": 25, "promotions": -8})
}

func openProductBank(s *scene) *productBank {
	b, secrets := &productBank{scene: s, want: balances{}}, s.TempDir()
	s.must(os.WriteFile(filepath.Join(secrets, "INCOMING"), []byte(incomingKey), 0o600))
	adapter := hubtest.NewServer(s, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if rail, asked := path.Split(r.URL.Path); asked == "capabilities" {
			fmt.Fprintf(w, `{"operations":["payout","collect"],"idempotent":true,"issuer":%q}`, path.Base(rail))
		} else {
			fmt.Fprintf(w, `{"state":"done","providerReference":"PAID-%s"}`, asked)
		}
	}))
	b.rails = fmt.Sprintf(`rails: [{id: wallets, kind: http, url: "%s/wallets", incomingKeys: ["{{secrets.INCOMING}}"]}, `+
		`{id: switch, kind: http, url: "%[1]s/switch"}]`, adapter.URL)
	s.hub.flags = []string{"--connectors.secrets", secrets, "--callbacks.url", hubtest.NewServer(s, http.NotFoundHandler()).URL}
	s.initialise()
	s.startNode()
	b.deployExamples()
	for _, account := range []string{"suspense", "fees", "shop"} {
		b.open(account, "", "")
	}
	b.open("promotions", "100", "")
	b.open("commissions", "100", "")
	b.open("agent", "", `"agent":"yes"`)
	b.open("basic", "200", `"tier":"1"`)
	for _, payer := range []string{"premium-ann", "premium-bea"} {
		b.open(payer+"-savings", "", "")
		b.open(payer+"-credit", "150", `"creditLimit":"150.00"`)
		b.open(payer, "50", fmt.Sprintf(`"tier":"2","savings":"%s-savings","creditLine":"%[1]s-credit"`, payer))
	}
	b.opening = s.balances()
	return b
}

func (b *productBank) deployExamples() {
	engine := b.dial()
	defer engine.Close()
	var models []sdk.Resource
	for _, product := range tenProducts {
		folder := filepath.Join("../../examples", product)
		files, err := os.ReadDir(folder)
		b.must(err)
		for _, file := range files {
			if kind := filepath.Ext(file.Name()); kind != ".md" && kind != ".yaml" {
				content, err := os.ReadFile(filepath.Join(folder, file.Name()))
				b.must(err)
				models = append(models, sdk.Resource{Name: file.Name(), Content: content})
			}
		}
	}
	_, err := engine.Deploy(b.Context(), models...)
	b.must(err)
}

func (b *productBank) open(account, funds, attributes string) {
	b.openAccount("greenbank", account, "ACCOUNT_ID", account)
	if funds != "" {
		b.act(withReason(accounts+"/"+account+"/fund", `"amount":{"amount":"`+funds+`","currency":"USD"}`, `"reference":"`+account+`"`))
	}
	if attributes != "" {
		b.act(withReason(accounts+"/"+account+"/set", `"accountAttributes":{`+attributes+`}`))
	}
}

// apply runs payhub config apply, and has it approved.
func (b *productBank) apply(settings string) {
	file := b.write("products.yaml", b.settingsWith(append(strings.Split(settings, "\n"), b.rails)...))
	got := b.run(b.token(administrator), "config", "apply", file, "--allow-move", "--reason", "a test")
	found := approvalHint.FindStringSubmatch(got.Out + got.Err)
	if found == nil {
		b.Fatalf("the settings wait for no approval: %+v", got)
	}
	b.do(checker, approval(found[1]))
	if result := b.awaitResult(found[1]); result.field("state") != "DONE" {
		b.Fatalf("the settings are not applied: %v", result)
	}
	time.Sleep(2 * time.Second) // Every part of the node follows.
}

func partyOf(account string) string {
	if account == wallet {
		return `{"type":"MSISDN","id":"` + wallet + `"}`
	}
	return `{"type":"ACCOUNT_ID","id":"` + account + `","institution":"greenbank"}`
}

func productOrder(from, to, amount string) string {
	payer := partyOf(from)
	if from == wallet { // Routes choose only the rail of a payout.
		payer = strings.Replace(payer, "}", `,"institution":"wallets"}`, 1)
	}
	return fmt.Sprintf(`{"from":%s,"to":%s,"amount":%q,"currency":"USD"}`, payer, partyOf(to), amount)
}

// order returns the path of a new payment, once that is in a state.
func (b *productBank) order(from, to, amount, state string) string {
	b.Helper()
	payment := "/api/v1/transfers/" + b.do(client, post("/v1/payments", productOrder(from, to, amount))).field("id")
	b.awaitState(payment, state)
	return payment
}

// review completes the one open task, which must be of a process.
func (b *productBank) review(process string, isApproved bool) {
	b.Helper()
	time.Sleep(2 * time.Second)
	open := b.do(staff, post("/v2/user-tasks/search", `{"filter":{"state":"CREATED"}}`))
	if len(open.items()) != 1 || open.field("items.0.processDefinitionId") != process {
		b.Fatalf("want one task of %s: %v", process, open)
	}
	b.expect("a payment under review", nil)
	completion := fmt.Sprintf(`{"variables":{"approved":%t,"comment":"checked"}}`, isApproved)
	b.do(checker, post("/v2/user-tasks/"+open.field("items.0.userTaskKey")+"/completion", completion))
}

// expect adds a step's changes to the books, and waits until every account of both tenants agrees with them.
func (b *productBank) expect(step string, changes balances) {
	b.Helper()
	for account, change := range changes {
		b.want["greenbank/"+account] += change
	}
	maps.DeleteFunc(b.want, func(_ string, change int64) bool { return change == 0 })
	var got balances
	for range 20 {
		time.Sleep(time.Second)
		if got = b.balances().since(b.opening); maps.Equal(got, b.want) {
			return
		}
	}
	b.Fatalf("after %s the books have changed by\n%v, want\n%v\nwork: %v", step, got, b.want, b.do(staff, get("/api/v1/work/items")))
}
