//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// startRouted gives greenbank the rails acme and second, and routes numbers that begin with 254 over both.
func startRouted(t *testing.T, route string, args ...string) (h *hub, second *adapter) {
	second = &adapter{onSend: done, onQuery: none, capabilities: `{"operations":["payout"],"idempotent":true}`}
	other := fmt.Sprintf("}, {id: second, kind: http, url: %q", hubtest.NewServer(t, second).URL)
	routes := `, routes: [{prefix: "25", rails: [second]}, {prefix: "254", currency: USD, rails: [acme, second]` + route + "}]"
	return start(t, setup{rail: other, tenant: routes, args: args}), second
}

func (h *hub) payRouted(amount string) (transactionID string) {
	h.t.Helper()
	return h.Begin(h.nextID(), payoutBody("", wallet, amount))
}

func expectOrders(t *testing.T, a *adapter, want int) {
	t.Helper()
	if orders, _ := a.seen(); len(orders) != want {
		t.Errorf("the rail got %d PUTs, want %d", len(orders), want)
	}
}

func TestTheNextRailIsTriedOnlyAfterARejectionOrNoSend(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, second := startRouted(t, "")
		h.await(h.payRouted("1"), "COMMITTED")
		h.await(h.Begin(h.nextID(), dev.TransferBody("2", "USD")), "COMMITTED") // no route matches, so it goes to the default payee
		expectOrders(t, second, 0)

		for i, response := range []string{rejected, `{"state":"notSent"}`} {
			h.adapter.respond(response, none)
			id := h.payRouted("10")
			h.await(id, "COMMITTED")
			h.expectAt("/channel/transfer/"+id, `"references":{"second":"R-1"}`)
			expectOrders(t, second, i+1)
		}

		h.adapter.respond(lost, lost)
		id := h.payRouted("100")
		h.Await(id, inDoubt("greenbank/acme"))
		time.Sleep(time.Second)
		h.run("transfer", "decide", id, "rejected", "--reason", "not on the statement")
		h.await(id, "ABORTED")
		expectOrders(t, second, 2)

		h.adapter.respond(rejected, rejected)
		second.respond(rejected, rejected)
		h.await(h.payRouted("10"), "ABORTED")
		h.await(h.payOut("10"), "ABORTED") // a rail that the caller names is the only one
		expectOrders(t, second, 3)
		h.expectBooks("green-1 977.00")
	})
}

func TestARailThatPaysAfterItsRejectionIsReported(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, _ := startRouted(t, "")
		h.adapter.respond(rejected, rejected)
		id := h.payRouted("10")
		h.await(id, "COMMITTED")
		h.adapter.respond(rejected, done)
		h.callBack(h.awaitOrder().CallbackURL)
		h.Await(id, inDoubt("the payee was paid twice"))
		time.Sleep(time.Second)
		h.run("transfer", "decide", id, "done", "--reason", "recovered")
		h.await(id, "COMMITTED")
		h.expectBooks("green-1 990.00")
		h.expectSends(1)
	})
}

// decisionFile writes a decision that is one expression, and returns the flags that deploy it.
func decisionFile(t *testing.T, expression string) []string {
	dir := t.TempDir()
	model := `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="d" name="d" namespace="n">` +
		`<decision id="pick" name="Pick"><variable name="pick"/><literalExpression><text>` + expression +
		`</text></literalExpression></decision></definitions>`
	if err := os.WriteFile(filepath.Join(dir, "pick.dmn"), []byte(model), 0o600); err != nil {
		t.Fatal(err)
	}
	return []string{"--flows", dir}
}

func TestADecisionPicksTheRails(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const pick = `if amount = 1 then null else if amount = 2 then "second" else if amount = 3 then ["second", "acme"] else "nowhere"`
		h, second := startRouted(t, ", decision: pick", decisionFile(t, pick)...)
		for _, amount := range []string{"1", "2", "3"} {
			h.await(h.payRouted(amount), "COMMITTED")
		}
		h.expectSends(1)
		expectOrders(t, second, 2)
		if a := h.Post("x", payoutBody("", wallet, "4")); a.Status != http.StatusServiceUnavailable || !strings.Contains(a.Body, "nowhere") {
			t.Errorf("an unknown rail gives %d %s", a.Status, a.Body)
		}
	})
}

func TestRulesAndADecisionMapWhatTheCustomerTyped(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{
			rail: `, references: {decision: pick, rules: [{match: '0(\d{9})', account: '27$1', partyIdType: MSISDN}]}`,
			args: decisionFile(t, `if reference = "SHOP" then "green-shop" else null`),
		})
		for i, typed := range []string{"0710 101 999", "shop", "green-1"} {
			h.await(h.accepted(h.report(fmt.Sprint("R-", i), fmt.Sprintf(`"account":%q`, typed), fmt.Sprint(1<<i))), "COMMITTED")
		}
		h.expectBooks("green-1 1001.00, green-shop 2.00, green-suspense 4.00")
	})
}

func TestAPaymentStopsForItsConfirmation(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{
			tenant: ", hooks: {payer: {fees: {decision: fees-and-limits}}}", args: []string{"--flows", dev.Root() + "/examples/fees-and-limits"},
		})
		ask := func(body, shown string) string {
			id := h.Begin(h.nextID(), `{"confirm":true,`+body[1:])
			h.expectAt("/channel/transfer/"+id, shown, `"total":{"amount":"20.30","currency":"USD"},"payeeAmount":{"amount":"20.00"`)
			return id
		}
		consent := func(id string, accept bool, want int) {
			t.Helper()
			a := h.Ask(http.MethodPost, "/channel/transfer/"+id+"/consent", fmt.Sprintf(`{"accept":%t}`, accept), asJSON, asGreenbank)
			if a.Status != want {
				t.Errorf("accept %t gives %d %s, want %d", accept, a.Status, a.Body, want)
			}
		}
		payout := payoutBody("simrail", wallet, "20")
		accepted, declined, ignored := ask(payout, `"payeeName":"Sam Simulated"`), ask(payout, "payeeName"), ask(payout, "payeeName")
		local := ask(dev.TransferBody("20", "USD"), "payeeName")
		time.Sleep(time.Minute)
		h.expectBooks("green-1 1000.00")

		consent(accepted, true, http.StatusOK)
		consent(accepted, true, http.StatusOK)
		consent(accepted, false, http.StatusConflict)
		consent(local, true, http.StatusOK)
		consent(declined, false, http.StatusOK)
		consent(declined, true, http.StatusConflict)
		h.await(accepted, "COMMITTED")
		h.await(local, "COMMITTED")
		h.await(declined, "ABORTED")
		time.Sleep(4 * time.Minute)
		if got := h.await(ignored, "ABORTED"); got.Code() != "TimeOut" {
			t.Errorf("without a confirmation the payment gives %+v", got.ErrorInformation)
		}
		consent(ignored, true, http.StatusConflict)
		h.expectBooks("green-1 959.40, green-fees 0.60")
	})
}

func TestOfFiftySimultaneousPaymentsOnlyThoseThatFitPass(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: `, payerLimits: [{period: day, amount: "75", currency: USD}, {period: week, count: 10}]`})
		h.adapter.respond(rejected, rejected)
		h.await(h.payOut("70"), "ABORTED") // it must not use up the limit
		h.adapter.respond(done, none)

		ids := make([]string, 50)
		var callers sync.WaitGroup
		for i := range ids {
			callers.Go(func() { ids[i] = h.accepted(h.Insist(fmt.Sprint("c", i), payoutBody("acme", wallet, "10"))) })
		}
		callers.Wait()
		ends := map[string]int{}
		for _, id := range ids {
			got, _ := h.AwaitEnd(id)
			ends[got.TransferState+got.Code()]++
		}
		if ends["COMMITTED"] != 7 || ends["ABORTEDServiceDenied"] != 43 {
			t.Errorf("the payments end as %v", ends)
		}
		h.await(h.Begin(h.nextID(), dev.TransferBody("5.01", "USD")), "ABORTED")
		h.await(h.Begin(h.nextID(), dev.TransferBody("5", "USD")), "COMMITTED")
		h.expectBooks("green-1 925.00")
	})
}

func TestAFlowWithoutLegsCannotBypassTheLimits(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", payerLimits: [{period: day, count: 1}], flows: {payment-transfer: local-transfer}"})
		h.DeployRetiredFlows()
		if a := h.Post("p", dev.TransferBody("1", "USD")); a.Status != http.StatusServiceUnavailable || !strings.Contains(a.Body, "payerLimits") {
			t.Errorf("the payment gives %d %s", a.Status, a.Body)
		}
		if a := h.Post("q", `{"confirm":true,`+dev.TransferBody("1", "USD")[1:]); a.Status != http.StatusServiceUnavailable {
			t.Errorf("a payment with confirm gives %d %s", a.Status, a.Body)
		}
	})
}

func TestAPausedRailSendsNothing(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, second := startRouted(t, "")
		h.onRail("pause", "acme")
		waiting := h.payOut("10")
		h.await(h.payRouted("1"), "COMMITTED")
		h.await(h.collect("acme", "green-shop", "5"), "ABORTED")
		time.Sleep(10 * time.Minute)
		h.expectSends(0)
		expectOrders(t, second, 1)
		h.expectBooks("green-1 999.00 (held 10.00)")
		h.expectAt("/api/v1/rails", `"id":"acme","kind":"http","state":"paused","backlog":1`,
			`"pause":{"by":"dev","reason":"test"`, `"open":1,"inDoubt":0`)
		testkit.Contains(t, `payhub_rail_paused{rail="acme",tenant="greenbank"} 1`, func() string { return h.Manage("/metrics").Body })

		h.onRail("resume", "acme")
		time.Sleep(time.Minute)
		h.await(waiting, "COMMITTED")
		h.expectSends(1)
		if out := h.run("rail", "list"); strings.Contains(out, "paused") {
			t.Errorf("the rails are\n%s", out)
		}
	})
}

func TestPayoutsWaitForATopUpWithoutAnOperator(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, rail := mpesaRail(t, 15, "")
		h := startKenya(t, 100, rail, "")
		ids := []string{h.payWage("mpesa", wallet, 10), h.payWage("mpesa", wallet, 10), h.payWage("mpesa", wallet, 10)}
		h.expectAt("/api/v1/rails", `"state":"up","backlog":2`, `"lastError":"the shortcode's utility account has insufficient funds"`)
		h.await(h.collectLoan("mpesa", wallet, 1), "COMMITTED")
		time.Sleep(10 * time.Minute)
		h.expectBooks("green-1 1000.00, loan-7 1.00, wages 90.00 (held 20.00)")

		provider.TopUp(15)
		time.Sleep(time.Minute)
		for _, id := range ids {
			h.await(id, "COMMITTED")
		}
		h.expectBooks("green-1 1000.00, loan-7 1.00, wages 70.00")
		if moved := provider.Transactions(); len(moved) != 4 {
			t.Errorf("M-PESA has %+v", moved)
		}
	})
}

func TestPayoutsWaitForASlowRail(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{rail: ", limits: {perSecond: 1}", tenant: ", times: {answerTime: 6s}"})
		h.await(h.payOut("1"), "COMMITTED")
		for range 29 {
			h.payOut("1")
		}
		time.Sleep(2 * time.Minute)
		h.expectBooks("green-1 970.00")
		h.expectSends(30)
	})
}

func TestARailsChargeIsRecordedAndNotPosted(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.adapter.respond(`{"state":"done","providerReference":"R-1","charge":{"amount":"0.25","currency":"USD"}}`, none)
		id := h.payOut("10")
		h.await(id, "COMMITTED")
		h.expectAt("/channel/transfer/"+id,
			`{"id":"payee-charge","side":"debit","role":"charge","amount":{"amount":"0.25","currency":"USD"},"tenant":"greenbank","rail":"acme"`)
		h.expectBooks("green-1 990.00")
		h.ExpectReconciled("greenbank", "Reference,Amount,Currency\nR-1,10,USD\n")
	})
}
