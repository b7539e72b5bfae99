//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	adapters "github.com/payhub/payhub/examples/account-systems/adapter"
	"github.com/payhub/payhub/examples/account-systems/fakes"
	sample "github.com/payhub/payhub/internal/sim/amskit/bank"
	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// systemsExample is examples/account-systems, on the test's addresses.
type systemsExample struct {
	*hub
	mpesa   *darajasim.Simulator
	systems *fakes.Systems
	// adapters and daraja are addresses.
	adapters, daraja string
	args             []string
	// solarIsDown makes that adapter fail all requests.
	solarIsDown atomic.Bool
	// lacksQueryV2 leaves M-PESA with the query that has no receipt.
	lacksQueryV2 atomic.Bool
}

const losesCallback = "254708370006"

func startSystemsExample(t *testing.T) *systemsExample {
	x := &systemsExample{systems: &fakes.Systems{}, mpesa: darajasim.New(0)}
	t.Cleanup(x.mpesa.Close)
	systems := hubtest.NewServer(t, x.systems).URL
	all := adapters.All(systems)
	x.adapters = hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if x.solarIsDown.Load() && strings.HasPrefix(r.URL.Path, "/solar/") {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		all.ServeHTTP(w, r)
	})).URL
	x.daraja = hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if x.lacksQueryV2.Load() && r.URL.Path == "/mpesa/stkpushquery/v2/query" {
			http.NotFound(w, r)
			return
		}
		x.mpesa.ServeHTTP(w, r)
	})).URL
	addresses := strings.NewReplacer("http://127.0.0.1:9100", x.adapters, "http://127.0.0.1:9101", systems, "http://127.0.0.1:4400", x.daraja)
	settings, flows := t.TempDir(), t.TempDir()
	for name, folder := range map[string]string{"payhub.yaml": settings, "flows/receipt-sms.bpmn": flows} {
		text, err := os.ReadFile("../../examples/account-systems/" + name)
		if err == nil {
			err = os.WriteFile(filepath.Join(folder, filepath.Base(name)), []byte(addresses.Replace(string(text))), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	x.args = []string{"--config", filepath.Join(settings, "payhub.yaml"), "--flows", flows}
	x.hub = startDev(t, x.args...)
	x.run("account", "open", "suspense", "--tenant", "greenbank", "--holder", "Greenbank", "--currency", "KES",
		"--alias", "ALIAS:suspense", "--reason", "test")
	return x
}

func (x *systemsExample) prompt(phone, key, account, amount string) dev.Answer {
	body := fmt.Sprintf(`{"payer":[{"key":"MSISDN","value":%q},{"key":%q,"value":%q}],"amount":{"amount":%q,"currency":"KES"}}`,
		phone, key, account, amount)
	return x.Ask(http.MethodPost, "/channel/collection", body, asJSON, asGreenbank, "X-CorrelationID: "+x.nextID())
}

func (x *systemsExample) lastReceipt() string {
	moved := x.mpesa.Transactions()
	return moved[len(moved)-1].Receipt
}

// awaitDoubt returns the id of the payment that has a receipt, once it is IN_DOUBT.
func (x *systemsExample) awaitDoubt(receipt string) string {
	var found struct {
		Items []struct{ TransactionID string }
	}
	testkit.Eventually(x.t, "the payment "+receipt+" is in doubt", func() bool {
		x.Ask(http.MethodGet, "/api/v1/transfers?state=IN_DOUBT&reference="+receipt, "").JSON(x.t, &found)
		return len(found.Items) > 0
	})
	return found.Items[0].TransactionID
}

func (x *systemsExample) decide(id string, decision ...string) {
	x.t.Helper()
	x.run(append([]string{"transfer", "decide", id, "--reason", "test"}, decision...)...)
	x.await(id, "COMMITTED")
}

// expectLog waits until the postings and messages are exactly these.
func (x *systemsExample) expectLog(want ...string) {
	x.t.Helper()
	slices.Sort(want)
	testkit.Succeeds(x.t, "the systems' books", func() error {
		if got := slices.Sorted(slices.Values(x.systems.Log())); !slices.Equal(got, want) {
			return fmt.Errorf("they are %q, want %q", got, want)
		}
		return nil
	})
}

// credit returns the log of a posting and of its SMS.
func credit(system, account, amount, receipt string) []string {
	return []string{
		fmt.Sprintf("%s %s %s %s", system, account, amount, receipt),
		fmt.Sprintf("sms %s:%s Received %s KES, receipt %s", system, account, amount, receipt),
	}
}

func TestTheExampleCreditsThreeSystemsWithTheirReceipts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		x := startSystemsExample(t)
		x.onRail("register", "mpesa")
		var want []string
		for _, s := range [][3]string{{"loans", "LOANID", "l"}, {"solar", "deviceId", "S"}, {"shop", "ORDERID", "P"}} {
			x.await(x.accepted(x.prompt(wallet, s[1], "1001", "10.00")), "COMMITTED")
			prompted, paid := x.lastReceipt(), x.mpesa.PayBill(wallet, s[2]+"1002", 20, true)
			want = slices.Concat(want, credit(s[0], "1001", "10.00", prompted), credit(s[0], "1002", "20.00", paid))
		}
		x.expectLog(want...)
		x.expectAt("/v1/parties/BUSINESS/1001?institution=greenbank", `"name":"Amina Otieno"`, `"attributes":{"amountDue":"500.00"}`)
		if a := x.prompt(wallet, "ACCOUNTID", "1001", "10"); !strings.Contains(a.Body, "one of DEVICEID and LOANID and ORDERID") {
			t.Errorf("a key that the tenant does not name gets %s", a.Body)
		}

		// More than is due is rejected before any money is taken.
		x.await(x.accepted(x.prompt(wallet, "LOANID", "1001", "501")), "ABORTED")
		x.mpesa.PayBill(wallet, "L1001", 501, true)
		if moved := x.mpesa.Transactions(); len(moved) != 6 {
			t.Fatalf("M-PESA has moved %+v", moved)
		}

		// The shop has no validation, and rejects the credit. The assignment brings the receipt along.
		mistyped := x.mpesa.PayBill(wallet, "P77", 30, true)
		x.expectBooks("green-1 1000.00, suspense 30.00")
		x.run("transfer", "assign", x.find(mistyped), "--account", "loans:1003", "--reason", "test")
		x.expectBooks("green-1 1000.00")
		x.expectLog(append(want, "loans 1003 30.00 "+mistyped)...)

		report := x.Reconcile("greenbank", "")
		if len(report.Breaks) > 0 || !strings.Contains(fmt.Sprint(report.Result.Warnings), "the account system shop was not compared") {
			t.Errorf("the reconciliation has %+v and %+v", report.Result, report.Breaks)
		}
	})
}

func TestTheExampleSettlesEachLostResponseByOneDecision(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		x := startSystemsExample(t)
		x.onRail("register", "mpesa")
		slow, reset := x.mpesa.PayBill(wallet, "L1007", 7, true), x.mpesa.PayBill(wallet, "S1008", 8, true)
		lost, givenUp := x.mpesa.PayBill(wallet, "P1009", 9, true), x.mpesa.PayBill(wallet, "L1019", 19, true)
		posted := []string{"loans 1007 7.00 " + slow, "solar 1008 8.00 " + reset}
		x.expectLog(posted...)
		x.End(syscall.SIGKILL)
		x.Process = dev.StartCommand(t, x.Data, append([]string{"dev", "--data", x.Data}, x.args...)...)
		x.run("transfer", "decide", x.awaitDoubt(lost), "retry", "--reason", "test")
		time.Sleep(2 * time.Minute)
		x.expectLog(posted...)

		x.decide(x.awaitDoubt(slow), "done")
		x.decide(x.awaitDoubt(reset), "done")
		x.expectAt("/api/v1/transfers/"+x.awaitDoubt(lost), `"system":"shop"`, `"resendable":true`)
		x.decide(x.awaitDoubt(lost), "resend")
		x.decide(x.awaitDoubt(givenUp), "rejected")
		x.expectBooks("green-1 1000.00, suspense 19.00")
		x.expectLog(slices.Concat(
			credit("loans", "1007", "7.00", slow), credit("solar", "1008", "8.00", reset), credit("shop", "1009", "9.00", lost))...)
	})
}

func TestACreditWaitsForTheReceiptOfItsPrompt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		x := startSystemsExample(t) // Its paybill is not registered, so no confirmation brings the receipt either.
		x.lacksQueryV2.Store(true)
		id := x.accepted(x.prompt(losesCallback, "ORDERID", "1001", "10.00"))
		time.Sleep(5 * time.Minute)
		x.Await(id, inDoubt("has not sent the receipt"))
		x.expectLog()
		if code, _, errs := x.Command("transfer", "decide", id, "resend", "--reason", "test"); code == 0 {
			t.Fatalf("a prompt can be sent again: %s", errs)
		}
		receipt := x.lastReceipt()
		x.decide(id, "done", "--reference", receipt)
		x.expectLog(credit("shop", "1001", "10.00", receipt)...)
	})
}

func TestAnAccountSystemThatIsDownDelaysNoOther(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		x := startSystemsExample(t)
		x.onRail("register", "mpesa")
		x.solarIsDown.Store(true)
		waiting := x.mpesa.PayBill(wallet, "S1001", 5, false)
		x.expectAt("/api/v1/places", `"system":"solar","kind":"http","state":"down"`)
		time.Sleep(4 * time.Second)
		if a := x.prompt(wallet, "DEVICEID", "1001", "10"); a.Status != http.StatusServiceUnavailable {
			t.Errorf("a prompt for the system that is down gets %d %s", a.Status, a.Body)
		}
		x.await(x.accepted(x.prompt(wallet, "LOANID", "1001", "10.00")), "COMMITTED")
		prompted := x.lastReceipt()
		x.run("place", "confirm-move", "greenbank/solar", "--reason", "test")
		x.solarIsDown.Store(false)
		x.expectLog(slices.Concat(credit("loans", "1001", "10.00", prompted), credit("solar", "1001", "5.00", waiting))...)

		if out := x.run("ams", "check", "greenbank", x.args[0], x.args[1]); !strings.Contains(out, "solar: health") {
			t.Errorf("the check of the account systems prints %s", out)
		}
		x.run("ams", "test", x.adapters+"/loans", "--credit-only", "--account", "1001", "--validate")
	})
}

func TestADefaultAccountSystemThatOnlyCredits(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		systems := &fakes.Systems{}
		url := hubtest.NewServer(t, adapters.All(hubtest.NewServer(t, systems).URL)).URL
		provider, rail := mpesaRail(t, 0, "")
		h := startDev(t, "--hub.tenants", fmt.Sprintf(`[{id: greenbank, rails: [%s], `+
			`accountSystem: {kind: http, url: "%s/solar", creditOnly: true}}, bluebank]`, rail, url))
		h.onRail("register", "mpesa")
		x := &systemsExample{hub: h, systems: systems}
		receipt := provider.PayBill(wallet, "1008", 8, true)
		x.decide(x.awaitDoubt(receipt), "done")
		x.expectLog("solar 1008 8.00 " + receipt)
		h.find(receipt)
		report := h.Reconcile("greenbank", "")
		if len(report.Breaks) > 0 || !strings.Contains(fmt.Sprint(report.Result.Warnings), "was not compared: it takes only credits") {
			t.Errorf("the reconciliation has %+v and %+v", report.Result, report.Breaks)
		}
	})
}

func TestPaymentsBetweenAFurtherSystemAndTheDefaultOne(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		url := hubtest.NewServer(t, sample.Handler(sample.NewCore(), true)).URL
		// The default system has an account with the same id.
		open, _ := http.NewRequest(http.MethodPut, url+"/sandbox/accounts/green-1",
			strings.NewReader(`{"name":"Saver","currency":"USD","balance":"50.00","msisdn":"254711000111"}`))
		opened, err := http.DefaultClient.Do(open)
		if err != nil {
			t.Fatal(err)
		}
		opened.Body.Close()
		h := start(t, setup{tenant: fmt.Sprintf(`, accountSystems: [{id: savings, kind: http, url: %q, match: '254711\d+'}]`, url)})
		expectSavings := func(want string) {
			t.Helper()
			h.expectAt("/v1/accounts/ACCOUNT_ID/savings:green-1/balance", `"booked":"`+want+`"`)
		}
		paid := h.Begin(h.nextID(), `{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"+254711000111"}},`+
			`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"`+dev.Payer+`","fspId":"greenbank"}},`+
			`"amount":{"amount":"20","currency":"USD"}}`)
		h.await(paid, "COMMITTED")
		h.expectBooks("green-1 1020.00")
		expectSavings("30.00")
		h.expectAt("/v1/payments/"+paid, `"system":"savings"`)

		h.accepted(h.Ask(http.MethodPost, "/channel/transfer/"+paid+"/refund", "{}", asJSON, asGreenbank, "X-CorrelationID: back"))
		expectSavings("50.00")
		h.expectBooks("green-1 1000.00")

		if report := h.Reconcile("greenbank", ""); len(report.Breaks) > 0 || strings.Contains(fmt.Sprint(report.Result), "not compared") {
			t.Errorf("the reconciliation has %+v and %+v", report.Result, report.Breaks)
		}
		again := `{"reference":"` + paid + `:payee-1:credit","operation":"credit","account":"green-1","amount":"7.00","currency":"USD",` +
			`"direction":"CREDIT"}`
		posted, err := http.Post(url+"/postings", "application/json", strings.NewReader(again))
		if err != nil {
			t.Fatal(err)
		}
		posted.Body.Close()
		expectSavings("57.00")
		if report := h.Reconcile("greenbank", ""); len(report.Breaks) != 1 || !strings.Contains(fmt.Sprint(report.Breaks), "savings:green-1") {
			t.Errorf("after a stray posting at the further system, the breaks are %+v", report.Breaks)
		}

		// A collection that names no rail has no flow, so nothing takes the payer's money.
		body := `{"payer":[{"key":"MSISDN","value":"` + wallet + `"},{"key":"ACCOUNTID","value":"savings:green-1"}],` +
			`"amount":{"amount":"5","currency":"USD"}}`
		a := h.Ask(http.MethodPost, "/channel/collection", body, asJSON, asGreenbank, "X-CorrelationID: c")
		if a.Status != http.StatusBadRequest || !strings.Contains(a.Body, "no flow for collection") {
			t.Errorf("a collection without a rail gets %d %s", a.Status, a.Body)
		}
	})
}

func TestADisabledWorkerLeavesItsJobsToOthers(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t, "--connectors.disabled", "ams.look*")
		h.await(h.Begin(h.nextID(), dev.TransferBody("1", "USD")), "COMMITTED")
		if a := h.Ask(http.MethodGet, "/v1/parties/MSISDN/"+dev.Payee, "", asGreenbank); a.Status != http.StatusServiceUnavailable {
			t.Errorf("a lookup without its worker gets %d %s", a.Status, a.Body)
		}
	})
}
