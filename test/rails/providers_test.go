//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/sim/mtnsim"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const employer = "254799999999"

// mpesaRail starts a simulator, and returns it with the settings of a rail. more has a leading comma.
func mpesaRail(t *testing.T, float int64, more string) (*darajasim.Simulator, string) {
	provider := darajasim.New(float)
	t.Cleanup(provider.Close)
	if !strings.Contains(more, "sources") && !strings.Contains(more, "pullFrom") { // without a pull, M-PESA cannot verify confirmations
		more += ", sources: [127.0.0.0/8]"
	}
	return provider, fmt.Sprintf(`{id: mpesa, kind: mpesa, url: %q, consumerKey: k, consumerSecret: s, shortcode: 600000, passkey: p, `+
		`initiator: i, securityCredential: c, c2b: true, incomingKeys: [%q]%s}`, hubtest.NewServer(t, provider).URL, incomingKey, more)
}

func mtnRail(t *testing.T, shillings int64, more string) (*mtnsim.Simulator, string) {
	provider := mtnsim.New(money.Amount{Minor: 100 * shillings, Currency: "KES"})
	t.Cleanup(provider.Close)
	const credentials = "{subscriptionKey: s, apiUser: u, apiKey: k}"
	return provider, fmt.Sprintf(`{id: mtn, kind: mtn, url: %q, environment: sandbox, collection: %s, disbursement: %[2]s, `+
		`nameLookup: true%s}`, hubtest.NewServer(t, provider).URL, credentials, more)
}

// startKenya starts a hub whose tenant has the accounts wages, loan-7 and suspense in KES. tenant has further settings.
func startKenya(t *testing.T, wages int64, rails, tenant string, args ...string) *hub {
	tenants := fmt.Sprintf("[{id: greenbank, suspenseAccounts: {KES: suspense}, rails: [%s]%s}, bluebank]", rails, tenant)
	h := startDev(t, append(args, "--hub.tenants", tenants)...)
	for account, alias := range map[string]string{"wages": "MSISDN:" + employer, "loan-7": "ACCOUNT_ID:loan-7", "suspense": "ALIAS:suspense"} {
		h.run("account", "open", account, "--tenant", "greenbank", "--holder", "Holder", "--currency", "KES",
			"--alias", alias, "--reason", "test")
	}
	if wages > 0 {
		h.run("account", "fund", "wages", "--tenant", "greenbank", "--amount", fmt.Sprint(wages), "--currency", "KES",
			"--reference", "1", "--reason", "test")
	}
	return h
}

// run runs a command that must succeed.
func (h *hub) run(args ...string) string {
	h.t.Helper()
	code, out, errs := h.Command(args...)
	if code != 0 {
		h.t.Fatalf("%v: exit code %d\n%s%s", args, code, out, errs)
	}
	return out
}

func (h *hub) onRail(verb, rail string) {
	h.run("rail", verb, rail, "--tenant", "greenbank", "--reason", "test")
}

// wageBody has no institution if rail is empty. more has a leading comma.
func wageBody(rail, phone string, shillings int, more string) string {
	return fmt.Sprintf(`{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},`+
		`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q,"fspId":%q}},"amount":{"amount":"%d","currency":"KES"}%s}`,
		employer, phone, rail, shillings, more)
}

func (h *hub) payWage(rail, phone string, shillings int) (transactionID string) {
	h.t.Helper()
	return h.Begin(h.nextID(), wageBody(rail, phone, shillings, ""))
}

func (h *hub) collectLoan(rail, phone string, shillings int) (transactionID string) {
	h.t.Helper()
	body := fmt.Sprintf(`{"payer":[{"key":"MSISDN","value":%q},{"key":"ACCOUNTID","value":"loan-7"}],`+
		`"amount":{"amount":"%d","currency":"KES"}}`, phone, shillings)
	a := h.Ask(http.MethodPost, "/channel/collection", body, asJSON, asGreenbank, "X-CorrelationID: "+h.nextID(), "X-Payment-Scheme: "+rail)
	return h.accepted(a)
}

// find returns the id of the payment that has a provider's reference.
func (h *hub) find(reference string) string {
	h.t.Helper()
	var found struct {
		Items []struct{ TransactionID string }
	}
	testkit.Eventually(h.t, "the payment is listed", func() bool {
		h.Ask(http.MethodGet, "/api/v1/transfers?state=COMMITTED&reference="+reference, "").JSON(h.t, &found)
		return len(found.Items) > 0
	})
	return found.Items[0].TransactionID
}

func inDoubt(reason string) func(dev.Transfer) bool {
	return func(t dev.Transfer) bool {
		return t.Code() == "IN_DOUBT" && strings.Contains(t.ErrorInformation.ErrorDescription, reason)
	}
}

func TestMPESAPayouts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, rail := mpesaRail(t, 1000, `, lowBalance: "960 KES"`)
		h := startKenya(t, 1000, rail, "")
		states := map[string]string{}
		for ending, state := range map[string]string{
			"0000": "COMMITTED", "0001": "ABORTED", "0002": "ABORTED", "0003": "COMMITTED",
			"0004": "COMMITTED", "0006": "COMMITTED", "0007": "COMMITTED",
		} {
			states[h.payWage("mpesa", "25470000"+ending, 10)] = state
		}
		time.Sleep(40 * time.Second)
		for id, state := range states {
			h.await(id, state)
		}
		h.expectBooks("green-1 1000.00, wages 950.00")
		statement := "Receipt No.,Withdrawn\n"
		for _, paid := range provider.Transactions() {
			statement += fmt.Sprintf("%s,%d\n", paid.Receipt, paid.Shillings)
		}
		h.ExpectReconciled("greenbank", statement, "--currency", "KES")

		unlisted, otherAmount := h.payWage("mpesa", "254700000005", 10), h.payWage("mpesa", "254700000008", 20)
		h.Await(otherAmount, inDoubt("the provider reports 21.00 KES"))
		moved := provider.Transactions()
		h.expectAt("/api/v1/transfers/"+otherAmount, `"providerReference":"`+moved[len(moved)-1].Receipt)
		time.Sleep(6 * time.Minute)
		if got := h.Show(unlisted); got.TransferState != "RESERVED" {
			t.Errorf("after an unlisted code the payout is %+v", got)
		}
		h.expectAt("/api/v1/rails", `"amount":"930.00"`, `"low":true`, `"open":2,"inDoubt":1`)
		h.run("transfer", "decide", otherAmount, "done", "--reason", "the statement has 20")
		h.await(otherAmount, "COMMITTED")
		h.expectBooks("green-1 1000.00, wages 930.00 (held 10.00)")
	})
}

func TestAnMPESAPayoutKeepsItsBudget(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		_, rail := mpesaRail(t, 1000, "")
		export := t.TempDir()
		h := startKenya(t, 1000, rail, "", dev.ExportTo(export)...)
		h.ExpectBudget(export, dev.Budget{Commands: 7, Reads: 1, Records: 85}, func(int) int {
			h.payWage("mpesa", "254700000000", 10)
			return 0
		})
		h.expectBooks("green-1 1000.00, wages 970.00")
	})
}

const loanRule = `, pullFrom: "1999-01-01T00:00:00Z", references: {rules: [{match: 'L(\d+)', account: 'loan-$1'}]}`

func TestAnMPESAReceiptIsCreditedOnceHoweverItArrives(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, rail := mpesaRail(t, 0, loanRule)
		h := startKenya(t, 0, rail, "")
		h.onRail("register", "mpesa")
		if code, out, errs := h.Command("rail", "register", "mpesa", "--tenant", "greenbank", "--reason", "again"); code == 0 {
			t.Errorf("a second registration gives %s%s", out, errs)
		}
		// M-PESA confirms each prompt as a paybill payment too, and lists it for pulls.
		for _, ending := range []string{"0000", "0004", "0006", "0007"} {
			h.await(h.collectLoan("mpesa", "25470000"+ending, 100), "COMMITTED")
		}
		h.await(h.collectLoan("mpesa", "254700000002", 100), "ABORTED")
		provider.PayBill("254700000007", " l 7", 10, true)
		provider.PayBill("254700000006", "L7", 20, false)
		if receipt := provider.PayBill("254700000000", "L8", 1, true); receipt != "" {
			t.Error("the validation accepted an unknown loan")
		}
		provider.PayBill("254700000000", "wages", 3, false) // no rule matches it
		provider.PayBill("254700000000", provider.Transactions()[0].Account, 100, false)
		time.Sleep(11 * time.Minute)
		h.expectBooks("green-1 1000.00, loan-7 430.00, suspense 103.00")
		statement := "Receipt No.,Paid In\n"
		for _, paid := range provider.Transactions() {
			statement += fmt.Sprintf("%s,%d\n", paid.Receipt, paid.Shillings)
		}
		h.ExpectReconciled("greenbank", statement, "--currency", "KES")

		if a := h.Ask(http.MethodPost, "/rails/events/"+incomingKey+"0/confirmation", "{}", asJSON); a.Status != http.StatusNotFound {
			t.Errorf("a wrong key gives %d", a.Status)
		}
		if strings.Contains(h.Log(), incomingKey) {
			t.Error("the log has the rail's key")
		}
	})
}

func TestMPESATakesNothingFromOutsideItsSources(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		_, rail := mpesaRail(t, 1000, ", sources: [192.0.2.0/24]")
		h := startKenya(t, 10, rail, "")
		const confirmation = `{"TransID":"R1","TransAmount":"5","BillRefNumber":"loan-7"}`
		if a := h.Ask(http.MethodPost, "/rails/events/"+incomingKey+"/confirmation", confirmation, asJSON); a.Status != http.StatusForbidden {
			t.Errorf("the confirmation gives %d", a.Status)
		}
		h.payWage("mpesa", "254700000000", 10)
		time.Sleep(10 * time.Second)
		h.expectBooks("green-1 1000.00, wages 10.00 (held 10.00)")
	})
}

func TestSuspenseIsAssignedOrReturnedOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, rail := mpesaRail(t, 0, loanRule)
		h := startKenya(t, 0, rail, "", "--operations.fourEyes", "[refund]")
		h.onRail("register", "mpesa")
		act := func(id, verb, fields string) string {
			t.Helper()
			var asked struct{ Action struct{ ID string } }
			a := h.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/"+verb, `{"reason":"r"`+fields+`}`, asJSON, "X-Operator: maker")
			if a.Status == http.StatusConflict {
				return "FAILED"
			}
			a.JSON(t, &asked)
			if a.Status != http.StatusAccepted {
				t.Fatalf("%s does not wait for an approval: %d %s", verb, a.Status, a.Body)
			}
			var done struct{ State string }
			h.Ask(http.MethodPost, "/api/v1/actions/"+asked.Action.ID+"/approve", `{"reason":"r"}`, asJSON, "X-Operator: checker").JSON(t, &done)
			return done.State
		}
		mistyped, foreign := h.find(provider.PayBill(wallet, "L77", 10, false)), h.find(provider.PayBill(wallet, "rent", 20, false))
		credited := h.find(provider.PayBill(wallet, "L7", 40, false))
		h.expectAt("/api/v1/transfers?error=suspense", mistyped, foreign)
		for i, step := range []struct{ id, verb, fields, want string }{
			{credited, "assign", `,"account":"wages"`, "FAILED"},
			{mistyped, "assign", `,"account":"loan-77"`, "FAILED"},
			{mistyped, "assign", `,"account":"loan-7"`, "DONE"},
			{mistyped, "assign", `,"account":"wages"`, "FAILED"},
			{foreign, "refund", "", "DONE"},
			{foreign, "assign", `,"account":"loan-7"`, "FAILED"},
		} {
			if got := act(step.id, step.verb, step.fields); got != step.want {
				t.Errorf("step %d, %s: %s, want %s", i+1, step.verb, got, step.want)
			}
		}
		h.expectBooks("green-1 1000.00, loan-7 50.00")
		if moved := provider.Transactions(); len(moved) != 4 || moved[3].Kind != "reversal" || moved[3].Account != moved[1].Receipt {
			t.Errorf("M-PESA has %+v", moved)
		}

		// An assigned deposit can still go back to its payer, from the account that holds it.
		for _, want := range []string{"DONE", "FAILED"} {
			if got := act(mistyped, "refund", ""); got != want {
				t.Errorf("the refund of the assigned deposit: %s, want %s", got, want)
			}
		}
		h.expectBooks("green-1 1000.00, loan-7 40.00")
		if moved := provider.Transactions(); len(moved) != 5 || moved[4].Account != moved[0].Receipt {
			t.Errorf("M-PESA has %+v", moved)
		}
	})
}

func TestMTN(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, rail := mtnRail(t, 1000, "")
		h := startKenya(t, 1000, rail, "")
		for ending, state := range map[string]string{
			"0000": "COMMITTED", "0001": "ABORTED", "0002": "ABORTED",
			"0004": "COMMITTED", "0006": "COMMITTED", "0007": "COMMITTED", "0008": "COMMITTED",
		} {
			h.await(h.payWage("mtn", "25670000"+ending, 10), state)
		}
		if got := h.await(h.collectLoan("mtn", "46733123451", 5), "ABORTED"); got.Code() != "GenericPayerError" {
			t.Errorf("a rejected collection gives %+v", got.ErrorInformation)
		}
		collected := h.collectLoan("mtn", "256700000003", 25)
		h.await(collected, "COMMITTED")
		h.expectBooks("green-1 1000.00, loan-7 25.00, wages 950.00")
		refund := h.Ask(http.MethodPost, "/channel/transfer/"+collected+"/refund", "{}", asJSON, asGreenbank, "X-CorrelationID: r")
		h.await(h.accepted(refund), "COMMITTED")
		h.expectBooks("green-1 1000.00, wages 950.00")
		if moved := provider.Transactions(); len(moved) != 7 || moved[6].Kind != "refund" {
			t.Errorf("MTN has %+v", moved)
		}
	})
}

func TestARenamedMPESARailCreditsNoReceiptAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider, rail := mpesaRail(t, 0, loanRule)
		h := startKenya(t, 0, rail, "")
		h.onRail("register", "mpesa")
		h.await(h.collectLoan("mpesa", "254700000000", 100), "COMMITTED")
		provider.PayBill("254700000000", "L7", 20, false)
		time.Sleep(11 * time.Minute)
		h.expectBooks("green-1 1000.00, loan-7 120.00")

		h.End(syscall.SIGTERM)
		renamed := strings.Replace(rail, "id: mpesa", "id: safaricom", 1)
		tenants := fmt.Sprintf("[{id: greenbank, suspenseAccounts: {KES: suspense}, rails: [%s]}, bluebank]", renamed)
		h.Process = dev.StartCommand(t, h.Data, "dev", "--data", h.Data, "--hub.tenants", tenants)
		provider.PayBill("254700000006", "L7", 3, false) // only a pull finds it
		time.Sleep(11 * time.Minute)
		h.expectBooks("green-1 1000.00, loan-7 123.00")
	})
}
