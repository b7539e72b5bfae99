//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	adapters "github.com/payhub/payhub/examples/account-systems/adapter"
	"github.com/payhub/payhub/examples/account-systems/fakes"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAnOutageOfACreditOnlySystemPutsThreeCreditsInDoubt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		x := startSystemsExample(t)
		x.onRail("register", "mpesa")
		x.systems.Down.Store(true)
		var receipts []string
		for range 30 { // The shop has no validation, so only its credits show the outage.
			receipts = append(receipts, x.mpesa.PayBill(wallet, "P1001", 5, false))
			time.Sleep(2 * time.Second)
		}
		x.systems.Down.Store(false)
		var want []string
		for _, receipt := range receipts[3:] {
			want = append(want, credit("shop", "1001", "5.00", receipt)...)
		}
		time.Sleep(time.Minute)
		x.expectLog(want...)
		for _, receipt := range receipts[:3] {
			x.awaitDoubt(receipt)
		}
		x.expectAt("/api/v1/places", `"system":"shop","kind":"http","state":"up"`)
	})
}

func TestOnlyASystemThatOptsInGetsTheCallersData(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		x := startSystemsExample(t)
		collect := func(account string) (id string) {
			body := fmt.Sprintf(`{"payer":[{"key":"MSISDN","value":%q},{"key":"LOANID","value":%q}],`+
				`"amount":{"amount":"10","currency":"KES"},"customData":[{"key":"loanId","value":"42"}]}`, wallet, account)
			return x.accepted(x.Ask(http.MethodPost, "/channel/collection", body, asJSON, asGreenbank, "X-CorrelationID: "+x.nextID()))
		}
		expectPosting := func(account string) {
			t.Helper()
			if log := x.systems.Log(); !slices.Contains(log, "loans "+account+" 10.00 "+x.lastReceipt()) {
				t.Errorf("the log lacks a posting to %s: %q", account, log)
			}
		}
		x.await(collect("1001"), "COMMITTED")
		expectPosting("1001/42")

		lost := collect("1009")
		x.Await(lost, inDoubt("cannot be queried"))
		cancelPayment(x.hub, lost) // The settlement sends it now.
		x.decide(lost, "resend")
		expectPosting("1009/42")

		x.End(syscall.SIGTERM)
		tenants := fmt.Sprintf(`[{id: greenbank, rails: [{id: mpesa, kind: mpesa, url: %q, consumerKey: k, consumerSecret: s, `+
			`shortcode: "600000", passkey: p}], collectionKeys: {LOANID: loans}, `+
			`accountSystems: [{id: loans, kind: http, url: "%s/loans", creditOnly: true, validate: true}]}]`, x.daraja, x.adapters)
		x.hub = startDev(t, "--hub.tenants", tenants)
		x.await(collect("1002"), "COMMITTED")
		expectPosting("1002")
	})
}

func TestALostCallbackOfAPromptLeavesItsReceipt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		x := startSystemsExample(t)
		x.await(x.accepted(x.prompt(losesCallback, "ORDERID", "1001", "10.00")), "COMMITTED")
		x.expectLog(credit("shop", "1001", "10.00", x.lastReceipt())...)
	})
}

func TestAnHTTPRailValidatesAPaybill(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		systems := &fakes.Systems{}
		loans, named := adapters.All(hubtest.NewServer(t, systems).URL), make(chan string, 100)
		url := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if id := r.Header.Get("Payhub-Transaction-Id"); id != "" {
				named <- r.URL.Path + " " + id
			}
			loans.ServeHTTP(w, r)
		})).URL
		system := fmt.Sprintf(`{id: loans, kind: http, url: "%s/loans", creditOnly: true, validate: true}`, url)
		h := start(t, setup{tenant: ", accountSystems: [" + system + "]"})
		ask := func(route, body, key string) dev.Answer {
			return h.Ask(http.MethodPost, "/rails/"+route+"/greenbank/acme", body, asJSON, "Authorization: Bearer "+key)
		}
		const valid = `{"valid":true,"name":"Amina Otieno"}`
		for _, c := range []struct {
			body   string
			status int
			want   string
		}{
			{`{"account":"loans:1001","amount":{"currency":"KES"}}`, 200, valid},
			{`{"account":"loans:1001","amount":{"amount":"500","currency":"KES"}}`, 200, valid},
			{`{"account":"green-1","amount":{"currency":"USD"}}`, 200, `{"valid":true,"name":"`},
			{`{"account":"loans:1001","amount":{"amount":"501","currency":"KES"}}`, 200, `{"valid":false,"code":"LIMIT_EXCEEDED"`},
			{`{"account":"loans:1001","amount":{"currency":"USD"}}`, 200, `{"valid":false,"code":"CURRENCY_MISMATCH"`},
			{`{"account":"loans:77","amount":{"currency":"KES"}}`, 200, `{"valid":false,"code":"ACCOUNT_NOT_FOUND"`},
			{`{"account":"","amount":{"currency":"KES"}}`, 200, `{"valid":false`},
			{`{}`, 400, "account is missing"},
			{`{"account":"loans:1001","amount":{"amount":"0","currency":"KES"}}`, 400, "amount.amount"},
			{`{"account":"loans:1001","amount":{"amount":"5"}}`, 400, "amount.currency"},
		} {
			if a := ask("validations", c.body, incomingKey); a.Status != c.status || !strings.Contains(a.Body, c.want) {
				t.Errorf("%s gets %d %s", c.body, a.Status, a.Body)
			}
		}
		if a := ask("validations", `{"account":"loans:1001"}`, "another"); a.Status != http.StatusUnauthorized {
			t.Errorf("another key gets %d %s", a.Status, a.Body)
		}

		const unpriced = `,"amount":{"currency":"KES"}}`
		const payment = `{"providerReference":"R-1","account":"loans:1001","payer":{"partyIdType":"MSISDN","partyIdentifier":"254700000000"}`
		ask("validations", payment+unpriced, incomingKey)
		id := h.accepted(ask("incoming", payment+`,"amount":{"amount":"5","currency":"KES"}}`, incomingKey))
		h.await(id, "COMMITTED")
		// The second validation checks whether the report names a known account, for its comparison with credited rows.
		for _, route := range []string{"accounts/1001", "validations", "validations", "postings"} {
			if got, want := <-named, "/loans/"+route+" "+id; got != want {
				t.Errorf("the adapter got %s, want %s", got, want)
			}
		}

		systems.Down.Store(true)
		if a := ask("validations", payment+unpriced, incomingKey); a.Status != http.StatusServiceUnavailable {
			t.Errorf("while the system is down, a validation gets %d %s", a.Status, a.Body)
		}
	})
}

// startWithLoans starts a hub whose deposits run a flow of its own, and that has a credit-only system with a validation.
func startWithLoans(t *testing.T, nodes ...string) (*hub, *fakes.Systems) {
	systems := &fakes.Systems{}
	url := hubtest.NewServer(t, adapters.All(hubtest.NewServer(t, systems).URL)).URL
	const settings = `, flows: {incoming-payment: own}, accountSystems: [{id: loans, kind: http, url: "%s/loans", creditOnly: true, ` +
		`validate: true}]`
	h := start(t, setup{tenant: fmt.Sprintf(settings, url)})
	deploy(h, flowOf(t, "own", append(nodes, callOf("payment-incoming"))...))
	return h, systems
}

func (h *hub) repayInShillings(amount string) string {
	const report = `{"providerReference":%q,"account":"loans:1001","payer":{"partyIdType":"MSISDN","partyIdentifier":"254700000000"},` +
		`"amount":{"amount":%q,"currency":"KES"}}`
	body := fmt.Sprintf(report, h.nextID(), amount)
	return h.accepted(h.Ask(http.MethodPost, "/rails/incoming/greenbank/acme", body, asJSON, "Authorization: Bearer "+incomingKey))
}

func TestTheBacklogHasTheCreditsWhoseLookupsHaveFailed(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, systems := startWithLoans(t, moneyTask("prepare", ""))
		systems.Down.Store(true)
		var ids []string
		for range 7 {
			ids = append(ids, h.repayInShillings("5"))
			time.Sleep(50 * time.Millisecond)
		}
		want := `"system":"loans","kind":"http","state":"down","backlog":7,"oldestWaiting":{"transactionId":"` + ids[0]
		for range 10 {
			expectText(t, h.Ask(http.MethodGet, "/api/v1/places", "").Body, want)
			time.Sleep(time.Second)
		}
		systems.Down.Store(false)
		time.Sleep(30 * time.Second)
		if posted := systems.Log(); len(posted) != len(ids) {
			t.Errorf("half a minute after the outage, the system has only %q", posted)
		}
	})
}

func TestMoneyIsHeldUntilAReversalHasDebitedIt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, _ := startWithLoans(t, moneyTask("split", `{amount: 4, account: "savings"}`))
		h.run("account", "open", "savings", "--tenant", "greenbank", "--holder", "Amina", "--currency", "KES",
			"--alias", "ACCOUNT_ID:savings", "--reason", "test")
		id := h.repayInShillings("10")
		h.expectAt("/api/v1/transfers?state=COMMITTED", id)
		h.reverseDeposit(id, "BACK-1", "10")
		reversal := h.whereabouts(id).Linked[0].TransactionID
		h.expectAt("/api/v1/transfers?state=IN_DOUBT", reversal)
		h.expectMoney(id, "loans:1001 has 6.00, savings has 4.00")

		expectText(t, h.run("transfer", "decide", reversal, "done", "--dry-run"), "greenbank/loans, which cannot be queried")
		h.run("transfer", "decide", reversal, "done", "--reason", "debited by hand")
		h.expectMoney(id, "")
	})
}
