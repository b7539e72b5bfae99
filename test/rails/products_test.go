//go:build integration || slow

package rails

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

const (
	productHooks = `hooks: {payer: {screening: [{process: count}, {decision: screen}], ` +
		`fees: [{decision: tariff}, {decision: excise, id: excise, accounts: {USD: tax}}], committed: [{process: gift}, {process: welcome}]}, ` +
		`payee: {committed: [{process: reward}]}}, fees: {accounts: {USD: fees}}`
	productGrants = `grants: [` +
		`{name: gift, process: gift, from: {account: promotions}, to: payer, most: "1", limit: {period: day, amount: "99", currency: USD}}, ` +
		`{name: welcome, process: welcome, from: {account: promotions}, to: payer, most: "5", limit: {period: ever, count: 1, currency: USD}}, ` +
		`{name: reward, process: reward, from: {account: promotions}, to: payee, most: "2", limit: {period: day, amount: "99", currency: USD}}]`
	products = ", " + productHooks + ", " + productGrants
)

func grantedStart(name, amount string) string {
	return moneyTask("start", fmt.Sprintf(`{name: %q, grant: %[1]q, amount: %s}`, name, amount))
}

// withProducts gives a payer a fee of 1.00, an excise of 0.20, a gift of 1.00 and once a welcome of 5.00. A payee gets a reward of 2.00.
func withProducts(t *testing.T, name string, s setup, test func(h *hub, green v1Client)) {
	s.tenant = products
	withHub(t, name, s, func(h *hub) {
		for i, account := range []string{"promotions", "ann", "fees", "tax"} {
			openCustomer(h, "greenbank", account, fmt.Sprint("2771010000", i+1))
		}
		h.run("account", "fund", "promotions", "--tenant", "greenbank", "--amount", "100", "--currency", "USD",
			"--reference", "opening", "--reason", "r", "--watch")
		const allow = `<scriptTask ID><extensionElements><z:script expression="=true" resultVariable="allowed"/></extensionElements></scriptTask>`
		deploy(h, flowOf(h.t, "count", moneyTask("tally", `{name: "a", key: payment.payerAccount, window: "PT1H"}`), allow))
		deploy(h, table(h.t, "screen", "number(payment.amount.amount)", "13", "false", "true"))
		deploy(h, table(h.t, "tariff", "role", `"payer"`, "1", "0"))
		deploy(h, table(h.t, "excise", "role", `"payer"`, "payment.fees.tariff * 0.2", "0"))
		for process, amount := range map[string]string{"gift": "1", "welcome": "5", "reward": "2"} {
			deploy(h, flowOf(h.t, process, grantedStart(process, amount)))
		}
		green, _ := v1Clients(h)
		test(h, green)
	})
}

func TestAPaymentGetsAndShowsItsProducts(t *testing.T) {
	withProducts(t, "with exact books", setup{}, func(h *hub, green v1Client) {
		transfer := green.payment("POST /payments", v1Order(greenParty, blueParty, "10", ""), "COMMITTED").ID
		h.expectBooks("fees 1.00, green-1 994.80, promotions 94.00, tax 0.20")

		shown := green.payment("GET /payments/"+transfer, "")
		for i := range shown.Products {
			for j := range shown.Products[i].Started {
				shown.Products[i].Started[j].Payment = ""
			}
		}
		const want = `[{"name":"tariff","hook":"fees","side":"payer","fee":{"id":"tariff","bearer":"PAYER","amount":"1.00","currency":"USD"}},` +
			`{"name":"excise","hook":"fees","side":"payer","fee":{"id":"excise","bearer":"PAYER","amount":"0.20","currency":"USD"}},` +
			`{"name":"gift","hook":"committed","side":"payer","started":[{"name":"gift","grant":"gift","amount":"1.00","currency":"USD"}]},` +
			`{"name":"welcome","hook":"committed","side":"payer",` +
			`"started":[{"name":"welcome","grant":"welcome","amount":"5.00","currency":"USD"}]}]`
		if got, _ := json.Marshal(shown.Products); string(got) != want {
			h.t.Errorf("the products are\n%s, want\n%s", got, want)
		}
		time.Sleep(2 * time.Second) // The feed catches up.
		if got := green.lastEvents()[transfer].Products; len(got) != len(shown.Products) {
			h.t.Errorf("the last event has the products %+v", got)
		}
		h.expectAt("/api/v1/transfers/"+transfer, `"products":[{"name":"tariff"`)
		for _, row := range []string{"fee excise", "start welcome"} {
			h.awaitOutput(row, "payment", "show", transfer)
		}
		const rejection = `{"name":"screen","hook":"screening","side":"payer","rejected":true}`
		green.payment("POST /payments", v1Order(greenParty, blueParty, "13", ""), rejection)
		h.ExpectReconciled("greenbank", "")
		h.expectNoWork()
	})
	withProducts(t, "a burst earns the welcome once", setup{}, func(h *hub, _ v1Client) {
		payAtOnce(h, 10)
		h.expectBooks("fees 10.00, green-1 903.00, promotions 85.00, tax 2.00")
		h.expectNoWork()
	})
}

func TestACommittedHookFollowsItsPayment(t *testing.T) {
	withProducts(t, "a late success", setup{}, func(h *hub, _ v1Client) {
		id := pendingPayout(h, "P-1")
		h.adapter.respond(rejected, rejected)
		h.await(id, "ABORTED")
		h.expectBooks("green-1 1000.00, promotions 100.00")
		h.adapter.respond(done, done)
		push(h, `{"reference":"`+id+`:payout","state":"done","providerReference":"P-1"}`, http.StatusOK)
		h.expectBooks("fees 1.00, green-1 994.80, promotions 94.00, tax 0.20")
	})
	withProducts(t, "a return and a reversal", setup{}, func(h *hub, _ v1Client) {
		h.payOut("10")
		h.expectBooks("fees 1.00, green-1 994.80, promotions 94.00, tax 0.20")
		h.reportReturn(returned("A", "5"))
		h.expectBooks("fees 1.00, green-1 996.80, promotions 97.00, tax 0.20")
		deposit := h.deposit("ann", "20")
		h.expectBooks("ann 22.00, fees 1.00, green-1 996.80, promotions 95.00, tax 0.20")
		h.reverseDeposit(deposit, "back", "20")
		h.expectBooks("fees 1.00, green-1 996.80, promotions 97.00, tax 0.20")
	})
	backups := t.TempDir()
	withProducts(t, "a restore", setup{args: []string{"--backup.store", backups}}, func(h *hub, green v1Client) {
		underWay := pendingPayout(h, "P-1")
		backUp(h)
		h.adapter.respond(done, done)
		h.await(underWay, "COMMITTED")
		lost := green.payment("POST /payments", v1Order(greenParty, blueParty, "10", ""), "COMMITTED").ID
		const books = "fees 2.00, green-1 984.60, promotions 93.00, tax 0.40"
		h.expectBooks(books)

		restoreWith(h, backups, "[{id: greenbank, "+acmeAt(h.adapter.url)+products+"}, bluebank]")
		recoverAll(h)
		h.await(underWay, "COMMITTED")
		time.Sleep(time.Minute)
		h.expectBooks(books)
		green, blue := v1Clients(h)
		green.withKey("later").payment("POST /payments", v1Order(greenParty, blueParty, "10", ""), "COMMITTED")
		blue.withKey("refund").payment("POST /payments/"+lost+"/refunds", "{}")
		h.expectBooks("fees 3.00, green-1 983.40, promotions 93.00, tax 0.60")
		h.expectNoWork()
	})
}

func TestOnceForEverOutlastsTheRetention(t *testing.T) {
	const settings = `, hooks: {payer: {committed: {process: welcome}}}, grants: [{name: welcome, process: welcome, ` +
		`from: {account: promotions}, to: payer, most: "5", limit: {period: ever, count: 1, currency: USD}}]`
	withHub(t, "and a failed start is not that once", setup{tenant: settings, args: []string{"--engine.idempotency.retention", "2m"}},
		func(h *hub) {
			openCustomer(h, "greenbank", "promotions", "27710100001")
			deploy(h, flowOf(h.t, "welcome", grantedStart("welcome", "5")))
			payAndForget := func(books string) {
				payAtOnce(h, 1)
				time.Sleep(5 * time.Minute)
				h.expectBooks(books)
			}
			payAndForget("green-1 990.00")
			h.run("account", "fund", "promotions", "--tenant", "greenbank", "--amount", "100", "--currency", "USD",
				"--reference", "opening", "--reason", "r", "--watch")
			payAndForget("green-1 985.00, promotions 95.00")
			payAndForget("green-1 975.00, promotions 95.00")
		})
}

func TestAHookThatIsMissingStartsOnceItIsDeployed(t *testing.T) {
	withHub(t, "and the payment stands", setup{tenant: ", hooks: {payer: {committed: {process: later}}}"}, func(h *hub) {
		green, _ := v1Clients(h)
		green.payment("POST /payments", v1Order(greenParty, blueParty, "10", ""), "COMMITTED")
		h.expectAt("/api/v1/inbox?open=true", "payment.start-failed")
		deploy(h, flowOf(h.t, "later"))
		time.Sleep(2 * time.Minute)
		h.awaitOutput("later", "instance", "list", "--state", "COMPLETED")
	})
}

func TestABurstBuysNoMoreThanThePayerHas(t *testing.T) {
	const settings = `, flows: {payment-transfer: own}, grants: [{name: discount, process: own, from: {account: promotions}, to: payer, ` +
		`most: "100", limit: {period: day, amount: "1000", currency: USD}}]`
	withHub(t, "with a discount before the hold", setup{tenant: settings}, func(h *hub) {
		openCustomer(h, "greenbank", "promotions", "27710100001")
		h.run("account", "fund", "promotions", "--tenant", "greenbank", "--amount", "1000", "--currency", "USD",
			"--reference", "opening", "--reason", "r", "--watch")
		deploy(h, flowOf(h.t, "own", prepareTask, moneyTask("start", `{name: "a", grant: "discount", amount: 70, wait: true}`), transferTask))
		var paying sync.WaitGroup
		for range 10 {
			key := "Idempotency-Key: " + h.nextID()
			paying.Go(func() {
				h.Ask(http.MethodPost, "/v1/payments", v1Order(greenParty, blueParty, "700", ""), asJSON, asGreenbank, key)
			})
		}
		paying.Wait()
		time.Sleep(time.Minute)
		h.expectBooks("green-1 1000.00, promotions 1000.00")
		h.expectAt("/v1/payments", "NOT_ADMITTED")
	})
}

func TestConfigApplyRejectsBadProducts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t)
		deploy(h, table(t, "tariff", "role", `"payer"`, "1", "0"))
		deploy(h, table(t, "excise", "role", `"payer"`, "payment.fees.levy * 0.2", "0"))
		deploy(h, table(t, "vat", "role", `"payer"`, "payment.fees.tariff * 0.2", "0"))
		h.run("config", "apply", settingsFile(t, tenantsWith("hooks: {payer: {fees: [{decision: tariff, id: levy}, {decision: excise}]}}")))
		for hooks, want := range map[string]string{
			"committed: [{process: nothing}]":                                `the process "nothing" is not deployed`,
			"fees: [{decision: tariff}, {decision: excise}]":                 `two fees have the id "tariff"`,
			"screening: [" + strings.Repeat("{decision: tariff},", 17) + "]": "takes at most 16",
			"fees: [{decision: excise}, {decision: tariff, id: levy}]":       "has no fee with that id",
			"fees: [{decision: tariff, id: levy}, {decision: vat, id: vat}]": "has no fee with that id",
			"fees: [{decision: excise}]":                                     "has no fee with that id",
		} {
			code, out, errs := h.Command("config", "apply", settingsFile(t, tenantsWith("hooks: {payer: {"+hooks+"}}")))
			if code == 0 || !strings.Contains(out+errs, want) {
				t.Errorf("%s: exit code %d, want %q:\n%s%s", hooks, code, want, out, errs)
			}
		}
	})
}
