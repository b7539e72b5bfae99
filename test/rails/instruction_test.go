//go:build integration || slow

package rails

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// bank is an adapter that needs a bank code and a name, and that finds accounts only at the bank 058.
type bank struct {
	mu     sync.Mutex
	orders []bankOrder
}

type bankOrder struct {
	Name, BankCode, Description string
	Instruction                 contract.Instruction
}

func (b *bank) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case r.URL.Path == "/capabilities":
		fmt.Fprint(w, `{"operations":["payout"],"idempotent":true,"partyLookup":true,"issuer":"bank","requires":{"payout":["name","bankCode"]}}`)
	case r.URL.Path == "/parties" && r.URL.Query().Get("bankCode") == "058":
		fmt.Fprint(w, `{"state":"done","name":"OBI ADAEZE"}`)
	case r.URL.Path == "/parties":
		fmt.Fprint(w, `{"state":"rejected"}`)
	case r.Method == http.MethodPut:
		var o bankOrder
		if err := json.NewDecoder(r.Body).Decode(&o); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		b.orders = append(b.orders, o)
		fmt.Fprintf(w, `{"state":"done","providerReference":"B-%d"}`, len(b.orders))
	default:
		fmt.Fprint(w, none)
	}
}

func (b *bank) awaitOrders(t *testing.T, n int) (orders []bankOrder) {
	t.Helper()
	testkit.Eventually(t, "the bank gets its orders", func() bool {
		b.mu.Lock()
		defer b.mu.Unlock()
		orders = slices.Clone(b.orders)
		return len(orders) == n
	})
	return orders
}

func startBank(t *testing.T, tenant string, args ...string) (*hub, *bank) {
	b := &bank{}
	tenants := fmt.Sprintf("[{id: greenbank, rails: [{id: acme, kind: http, url: %q, incomingKeys: [%q]}]%s}, bluebank]",
		hubtest.NewServer(t, b).URL, incomingKey, tenant)
	return startDev(t, append(args, "--hub.tenants", tenants)...), b
}

const adaAtHerBank = `,"name":"Ada Obi","bankCode":"058"`

// bankBody has further members of the payee and of the request, each with a leading comma.
func bankBody(payee, more string) string {
	return fmt.Sprintf(`{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q},"name":"Central Bank"},`+
		`"payee":{"partyIdInfo":{"partyIdType":"ACCOUNT_ID","partyIdentifier":"0123450000","fspId":"acme"}%s},`+
		`"amount":{"amount":"10","currency":"USD"}%s}`, dev.Payer, payee, more)
}

func TestARailGetsTheInstruction(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, b := startBank(t, "")
		id := h.Begin("wage", bankBody(adaAtHerBank,
			`,"note":"May wages","purpose":"SALA","extensionList":{"extension":[{"key":"country","value":"NG"}]}`))
		h.await(id, "COMMITTED")
		o := b.awaitOrders(t, 1)[0]
		in := o.Instruction
		got := []string{o.Name, o.BankCode, o.Description, in.Kind, in.Purpose, in.Attributes["country"], in.Payer.ID}
		if want := []string{"Ada Obi", "058", "May wages", "payout", "SALA", "NG", dev.Payer}; !slices.Equal(got, want) {
			t.Errorf("the rail got %q, want %q", got, want)
		}
		if name := in.Payer.Name; name == "" || name == "Central Bank" {
			t.Errorf("the payer is called %q, want the name of the account's holder", name)
		}
		h.expectAt("/api/v1/transfers/"+id, `"createdBy":"anonymous"`, `"kind":"payout"`, `"bankCode":"058"`)

		for _, c := range []struct{ payee, more, problem string }{
			{`,"name":"Ada Obi"`, "", "payee.bankCode is missing: the rail acme requires it"},
			{`,"name":" ","bankCode":"058"`, "", "payee.name is missing"},
			{`,"name":"Ada Obi","bankCode":58`, "", "payee.bankCode must be a string"},
			{adaAtHerBank, `,"expiresAt":"1999-01-01T00:00:00Z"`, "expiresAt has passed"},
		} {
			if a := h.Post(h.nextID(), bankBody(c.payee, c.more)); a.Status != http.StatusBadRequest || !strings.Contains(a.Body, c.problem) {
				t.Errorf("got %d %s, want 400 %s", a.Status, a.Body, c.problem)
			}
		}
		unrouted := strings.Replace(bankBody(adaAtHerBank, ""), `"acme"`, `""`, 1)
		if a := h.Post("unrouted", unrouted); a.Status != http.StatusBadRequest {
			t.Errorf("a payment to another bank goes to the default payee: %d %s", a.Status, a.Body)
		}
		h.expectBooks("green-1 990.00")
	})
}

// uploadPayroll sends a CSV file. Each row has a bank code, a name and a payment mode.
func (h *hub) uploadPayroll(key string, rows ...string) dev.Answer {
	file := "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency," +
		"bank_code,payee_name,payment_mode\n"
	for i, row := range rows {
		file += fmt.Sprintf("%d,msisdn,%s,account_id,012345%04d,1,USD,%s\n", i, dev.Payer, i, row)
	}
	body := "--b\r\nContent-Disposition: form-data; name=\"data\"; filename=\"payroll.csv\"\r\n\r\n" + file + "\r\n--b--\r\n"
	return h.Ask(http.MethodPost, "/batchtransactions", body, "Content-Type: multipart/form-data; boundary=b", asGreenbank,
		"X-CorrelationID: "+key)
}

func TestAPayrollIsPaidByBankCodeAndName(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const complete = "058,Adá Obi,acme"
		h, b := startBank(t, "")
		for row, problem := range map[string]string{
			",Ada Obi,acme": "line 3, bank_code is missing",
			"058,,acme":     "line 3, payee_name is missing",
			"058,Ada Obi,":  "line 3, bank_code must be empty",
		} {
			if a := h.uploadPayroll(h.nextID(), complete, row); a.Status != http.StatusBadRequest || !strings.Contains(a.Body, problem) {
				t.Errorf("got %d %s, want 400 %s", a.Status, a.Body, problem)
			}
		}
		first := h.uploadPayroll("wages", complete, complete)
		for _, o := range b.awaitOrders(t, 2) {
			if o.Name != "Adá Obi" || o.BankCode != "058" {
				t.Errorf("the rail got %+v", o)
			}
		}
		h.expectBooks("green-1 998.00")

		h.adapter = &adapter{capabilities: `{"operations":[]}`}
		h.reroute()
		if again := h.uploadPayroll("wages", complete, complete); again.Status != http.StatusAccepted || again.Body != first.Body {
			t.Errorf("without its rail, the repeat gets %d %s, want %s", again.Status, again.Body, first.Body)
		}
		if other := h.uploadPayroll("wages", complete); other.Status != http.StatusBadRequest {
			t.Errorf("another file gets %d %s", other.Status, other.Body)
		}
	})
}

func TestHooksScreenTheStatedNames(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const hooks = ", suspenseAccounts: {USD: green-shop}, hooks: {payer: {screening: {decision: pick}}, payee: {screening: {decision: pick}}}"
		h, _ := startBank(t, hooks, decisionFile(t, `payment.payerName != "Mallory" and payment.instruction.payee.name != "Mallory"`)...)
		h.await(h.Begin("allowed", bankBody(adaAtHerBank, "")), "COMMITTED")
		h.await(h.Begin("listed", bankBody(`,"name":"Mallory","bankCode":"058"`, "")), "ABORTED")
		h.accepted(h.report("R-1", `"account":"green-1","payerName":"Ada Obi"`, "3"))
		held := h.accepted(h.report("R-2", `"account":"green-1","payerName":"Mallory"`, "25"))
		h.expectBooks("green-1 993.00, green-shop 25.00")
		h.expectAt("/api/v1/transfers/"+held, `"name":"Mallory"`, `"createdBy":"rail:acme"`)
	})
}

func TestAnOperatorRefundsAnExpiredPaymentToThePayersBank(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, b := startBank(t, "", "--engine.idempotency.retention", "1m")
		id := h.accepted(h.report("R-1", `"account":"green-1","payerName":"Ada Obi","payerBankCode":"058","note":"Order 7"`, "25"))
		h.expectBooks("green-1 1025.00")
		time.Sleep(90 * time.Second)
		h.expectAt("/api/v1/transfers/"+id+"/record", `"journalExpired":true`, `"operations":[{`)

		if a := h.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/refund", `{"reason":"sold out"}`, asJSON); a.Status >= 300 {
			t.Fatalf("the refund gets %d %s", a.Status, a.Body)
		}
		if o := b.awaitOrders(t, 1)[0]; o.Name != "Ada Obi" || o.BankCode != "058" || o.Description != "Refund Order 7" {
			t.Errorf("the rail got %+v", o)
		}
		h.expectBooks("green-1 1000.00")
		h.expectAt("/api/v1/transfers/"+h.find("B-1"), `"kind":"refund"`, `"createdBy":"operator:`)
	})
}
