//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// toWallet is a start that pays the wallet. more has further fields, each with a leading comma.
func toWallet(name, amount, more string) string {
	const request = `{name: %q, amount: %s, payee: {partyIdType: "MSISDN", partyIdentifier: %q, fspId: "acme"}%s}`
	return moneyTask("start", fmt.Sprintf(request, name, amount, wallet, more))
}

func callOf(flow string) string { return strings.Replace(checksCall, "payment-checks", flow, 1) }

// transferStart is hub.transfer.start of 5.00 from an account of greenbank to the payee at bluebank.
func transferStart(account string) string {
	const request = `{tenant: "greenbank", payeeTenant: "bluebank", origin: "mine", amount: {amount: "5", currency: "USD"}, ` +
		`payer: {partyIdType: "ACCOUNT_ID", partyIdentifier: %q}, payee: {partyIdType: "MSISDN", partyIdentifier: %q}}`
	return strings.Replace(moneyTask("x", fmt.Sprintf(request, account, dev.Payee)), "payhub.payment.x", "hub.transfer.start", 1)
}

func TestAFlowPassesOnOnlyWhatItsLegHolds(t *testing.T) {
	const settings = ", flows: {incoming-payment: own}, suspenseAccounts: {USD: green-suspense}"
	credit := callOf("payment-incoming")
	cases := []struct {
		name, account string
		nodes         []string
		// left is what the shop keeps of its 10.00, and incident is a part of the expected one.
		left, incident string
		sends          int
	}{
		{"a part", "green-shop", []string{credit, toWallet("a", "4", "")}, "6.00", "", 1},
		{"more than the leg", "green-shop", []string{credit, toWallet("a", "10.01", "")}, "10.00", "", 0},
		{"more than is left", "green-shop", []string{credit, toWallet("a", "6", ""), toWallet("b", "4.01", "")}, "4.00", "", 1},
		{"fees beyond the leg", "green-shop", []string{credit, toWallet("a", "10", ", maxFees: 0.01")}, "10.00", "", 0},
		{"unused fees", "green-shop", []string{credit, toWallet("a", "5", ", maxFees: 5, wait: true"), toWallet("b", "4", "")}, "1.00", "", 2},
		{"a repeat", "green-shop", []string{credit, toWallet("a", "4", ""), toWallet("a", `"4.00"`, ", wait: true")}, "6.00", "", 1},
		{"other terms", "green-shop", []string{credit, toWallet("a", "4", ""), toWallet("a", "3", "")}, "6.00", "other terms", 1},
		{"before the credit", "green-shop", []string{toWallet("a", "4", ""), credit}, "", "", 0},
		{"suspense", "nobody", []string{credit, toWallet("a", "4", "")}, "", "", 0},
		{"the debit leg", "green-shop", []string{credit, toWallet("a", "4", `, leg: "payer"`)}, "10.00", "", 0},
		{"another account", "green-shop", []string{credit, toWallet("a", "4", `, payer: "green-1"`)}, "10.00", "", 0},
		{"a tenant in a variable", "green-shop", []string{credit, toWallet("a", "4", `, tenant: "bluebank"`)}, "10.00", "", 0},
		{"the older job", "green-shop", []string{credit, transferStart("green-shop")}, "5.00", "", 0},
		{"the older job from another account", "green-shop", []string{credit, transferStart("green-1")}, "10.00", "", 0},
	}
	withHub(t, "incoming", setup{tenant: settings}, func(h *hub) {
		sends := 0
		for _, c := range cases {
			h.t.Log(c.name)
			deploy(h, flowOf(h.t, "own", c.nodes...))
			id := h.deposit(c.account, "10")
			time.Sleep(5 * time.Second)
			sends += c.sends
			h.expectSends(sends)
			if c.left != "" {
				h.expectMoney(id, "green-shop has "+c.left)
			} else {
				h.expectMoney(id, "green-suspense has 10.00")
			}
			if c.incident != "" {
				h.expectAt("/api/v1/incidents", c.incident)
			}
		}
		h.expectBooks("green-1 1000.00, green-shop 88.00, green-suspense 20.00")
	})
}

func TestAStartIsNotAdmittedWhileItsAccountOwes(t *testing.T) {
	withHub(t, "a reversed sweep", setup{tenant: ", flows: {incoming-payment: own}"}, func(h *hub) {
		deploy(h, flowOf(h.t, "own", callOf("payment-incoming"), toWallet("a", "10", "")))
		swept := h.deposit("green-shop", "10")
		h.expectMoney(swept, "")
		h.reverseDeposit(swept, "BACK-1", "10")
		h.expectMoney(swept, "green-shop owes 10.00")

		h.deposit("green-1", "10") // Another account owes nothing.
		kept := h.deposit("green-shop", "15")
		h.expectMoney(swept, "")
		h.expectBooks("green-1 1000.00, green-shop 5.00")
		h.expectSends(2)
		h.expectAt("/api/v1/transfers/"+kept+"/record", "NOT_ADMITTED", "the account owes 10.00 USD for the payment")
	})
}

func TestAFlowCannotPassOnAnotherTenantsCredit(t *testing.T) {
	withHub(t, "transfer", setup{tenant: ", " + ownFlow}, func(h *hub) {
		deploy(h, flowOf(h.t, "own", callOf("payment-between-accounts"), toWallet("a", "4", "")))
		id := h.Begin(h.nextID(), dev.TransferBody("10", "USD"))
		if got := outcome(h, id); got != "COMMITTED" {
			h.t.Errorf("the transfer is %s", got)
		}
		time.Sleep(5 * time.Second)
		h.expectSends(0)
		h.expectMoney(id, "blue-1 has 10.00")
	})
}

func TestAStartedPaymentStaysWithinItsFeesAndIsLinked(t *testing.T) {
	const settings = ", flows: {incoming-payment: own, payout: with-fee}, fees: {accounts: {USD: green-1}}"
	withHub(t, "fee", setup{tenant: settings}, func(h *hub) {
		deploy(h, flowOf(h.t, "with-fee", moneyTask("fee", "{amount: 1}"), callOf("payment-payout")))
		deploy(h, flowOf(h.t, "own", callOf("payment-incoming"), toWallet("a", "9", ", maxFees: 0.99, wait: true"),
			toWallet("b", "8", ", maxFees: 2")))
		id := h.deposit("green-shop", "10")
		time.Sleep(10 * time.Second)
		h.expectBooks("green-1 1001.00, green-shop 1.00")
		var shown struct{ Links struct{ Started []string } }
		if h.Ask(http.MethodGet, "/v1/payments/"+id, "", asGreenbank).JSON(h.t, &shown); len(shown.Links.Started) != 2 {
			h.t.Fatalf("the payment links %v", shown.Links.Started)
		}
		first := h.Ask(http.MethodGet, "/v1/payments/"+shown.Links.Started[0], "", asGreenbank).Body
		for _, want := range []string{`"startedBy":"` + id, "request.maxFees", `"createdBy":"flow:own"`} {
			if !strings.Contains(first, want) {
				h.t.Errorf("the first start lacks %s: %s", want, first)
			}
		}
		if out := h.run("transfer", "money", id); !strings.Contains(out, shown.Links.Started[1]) {
			h.t.Errorf("transfer money lacks the started payment:\n%s", out)
		}
		h.expectRejected(id, "refund", `,"amount":{"amount":"1.01","currency":"USD"}`, "1.00 USD left")
	})
}

func TestAProcessPaysOnlyWithinItsGrant(t *testing.T) {
	grant := fmt.Sprintf(`, grants: [{process: order, version: 1, payer: green-1, payees: [{type: MSISDN, id: %q, institution: acme}],`+
		` limit: {period: day, amount: "10", currency: USD}}]`, wallet)
	const retention = "--engine.idempotency.retention=48h"
	withHub(t, "by key", setup{tenant: grant, args: []string{retention}}, func(h *hub) {
		deploy(h, flowOf(h.t, "order", moneyTask("start", "wanted")))
		create := func(process, key string, changes map[string]any) {
			client, err := hubtest.Dial(h.Addresses.GRPC)
			if err != nil {
				h.t.Fatal(err)
			}
			defer client.Close()
			wanted := map[string]any{"name": "a", "amount": "6", "payee": party(wallet, "acme")}
			for name, value := range changes {
				wanted[name] = value
			}
			forged := map[string]any{"root": 1, "scheduledAt": "2000-01-01T00:00:00Z"}
			variables := map[string]any{"wanted": wanted, "payhubOrigin": forged, "tenantId": "bluebank"}
			if key == "" {
				_, err = client.Create(h.t.Context(), process, variables)
			} else {
				_, _, err = client.CreateOnce(h.t.Context(), sdk.Once{
					OnceKey: sdk.OnceKey{API: "orders", Key: key}, BodyHash: []byte{1}, ProcessID: process, Variables: variables,
				})
			}
			if err != nil {
				h.t.Fatal(err)
			}
			time.Sleep(3 * time.Second)
		}
		create("order", "paid", nil)
		create("order", "beyond the limit", nil)
		create("order", "another payee", map[string]any{"amount": "1", "payee": party("254700000009", "acme")})
		create("order", "another rail", map[string]any{"amount": "1", "payee": party(wallet, "bluebank")})
		create("order", "another payer", map[string]any{"amount": "1", "payer": "green-shop"})
		create("order", "another currency", map[string]any{"amount": "1", "currency": "EUR"})
		create("order", "", map[string]any{"amount": "1"})
		h.expectAt("/api/v1/transfers?state=ABORTED", "is granted for the day")

		h.End(syscall.SIGTERM)
		time.Sleep(72 * time.Hour)
		tenants := fmt.Sprintf("[{id: greenbank, rails: [{id: acme, kind: http, url: %q}]%s}, bluebank]", h.adapter.url, grant)
		h.Process = dev.StartCommand(h.t, h.Data, "dev", "--data", h.Data, retention, "--hub.tenants", tenants)
		time.Sleep(time.Minute)
		create("order", "paid", nil) // The engine has forgotten the key and the payment.
		deploy(h, flowOf(h.t, "order", script("1", "changed"), moneyTask("start", "wanted")))
		create("order", "another version", nil)
		deploy(h, flowOf(h.t, "stranger", moneyTask("start", "wanted")))
		create("stranger", "no grant", nil)
		h.expectAt("/api/v1/incidents", "neither a timer nor an idempotency key", "has no grant", "no tenant grants it")
		h.expectSends(1)
		h.expectBooks("green-1 994.00")
	})
}

func party(phone, institution string) map[string]string {
	return map[string]string{"partyIdType": "MSISDN", "partyIdentifier": phone, "fspId": institution}
}

func TestRefundsAndRequestsNeedNoGrant(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t, "--hub.tenants", "[{id: greenbank}, {id: bluebank}]")
		post := func(tenant, path, body string) (id string) {
			var created struct{ ID string }
			h.Ask(http.MethodPost, path, body, asJSON, "Platform-TenantId: "+tenant, "Idempotency-Key: "+h.nextID()).JSON(t, &created)
			time.Sleep(3 * time.Second)
			return created.ID
		}
		const request = `{"from":{"type":"MSISDN","id":"27710101999","institution":"greenbank"},` +
			`"to":{"type":"MSISDN","id":"27713803912"},"amount":"10","currency":"USD"}`
		id := post("bluebank", "/v1/payments", request)
		post("greenbank", "/v1/payments/"+id+"/confirm", "{}")
		h.expectBooks("green-1 990.00")
		post("bluebank", "/v1/payments/"+id+"/refunds", "{}")
		h.expectBooks("green-1 1000.00")
	})
}

func TestADeploymentShowsTheWarningsOfLint(t *testing.T) {
	withHub(t, "untested outcome", setup{}, func(h *hub) {
		const want = "test paymentOutcome first"
		path := flowOf(h.t, "own", callOf("payment-incoming"), toWallet("a", "4", ""))
		if code, _, out := tryDeploy(h, path); code != 0 || !strings.Contains(out, want) {
			h.t.Errorf("deploy ends with %d:\n%s", code, out)
		}
		model, err := os.ReadFile(path)
		if err != nil {
			h.t.Fatal(err)
		}
		body := fmt.Sprintf(`{"files":[{"name":"own.bpmn","text":%q}]}`, model)
		if got := h.Ask(http.MethodPost, "/api/v1/lint", body, asJSON); !strings.Contains(got.Body, want) {
			h.t.Errorf("the console gets %d %s", got.Status, got.Body)
		}
	})
}
