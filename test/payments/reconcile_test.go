//go:build integration || slow

package payments_test

import (
	"encoding/csv"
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

	"github.com/google/go-cmp/cmp"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	amounts "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/sim/blnkdouble"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// plantFlow runs one account-system job outside any payment.
const plantFlow = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" id="d" targetNamespace="t">
<process id="plant" isExecutable="true"><startEvent id="s"/><sequenceFlow id="a" sourceRef="s" targetRef="job"/>
<serviceTask id="job"><extensionElements><zeebe:taskDefinition type="=job"/></extensionElements></serviceTask></process></definitions>`

// reconciled is a hub whose books a test can falsify.
type reconciled struct {
	*dev.Process
	t     *testing.T
	flags []string
	// loseBooks empties the payee's account system while the hub is stopped.
	loseBooks func()
}

// simulatedBooks makes an account system with one customer, and returns the tenant's settings for its address.
type simulatedBooks func(t *testing.T, account, phone string, cents int64) (books http.Handler, settings func(url string) string)

func fineractBooks(t *testing.T, account, phone string, cents int64) (http.Handler, func(string) string) {
	books := fineractdouble.New(fineractdouble.Options{Tenants: []string{"default"}, User: "u", Password: "p", Now: func() time.Time { return time.Now().UTC() }, WithdrawalFee: 25})
	if err := books.OpenAccount(fineractdouble.Account{
		Tenant: "default", ExternalID: account, Holder: "holder", Opening: amounts.Amount{Minor: cents, Currency: "USD"}, Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: phone}},
	}); err != nil {
		t.Fatal(err)
	}
	return books, func(url string) string {
		return fmt.Sprintf("{kind: fineract, url: %q, tenant: default, user: u, password: p}", url+fineractdouble.Root)
	}
}

func blnkBooks(t *testing.T, account, phone string, cents int64) (http.Handler, func(string) string) {
	books := blnkdouble.New(time.Now)
	if err := books.OpenBalance(account, "first", "last", phone, "USD", cents); err != nil {
		t.Fatal(err)
	}
	return books, func(url string) string { return fmt.Sprintf("{kind: blnk, url: %q}", url) }
}

// startReconciled starts a hub on simulated account systems, or on its own ledgers if there are none.
func startReconciled(t *testing.T, simulate simulatedBooks, flags ...string) *reconciled {
	for minute := time.Now().UTC().Format("15:04"); minute == "00:00" || minute > "23:55"; minute = time.Now().UTC().Format("15:04") {
		time.Sleep(time.Minute) // payments at the cutoff need not be on the statement
	}
	h := &reconciled{t: t, flags: flags}
	h.loseBooks = func() {
		files, _ := filepath.Glob(filepath.Join(h.Data, "ledger-bluebank.db*"))
		for _, file := range files {
			if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
		}
	}
	if simulate != nil {
		var blue atomic.Value
		green, settings := simulate(t, "green-1", dev.Payer, 1000_00)
		h.loseBooks = func() {
			books, _ := simulate(t, "blue-1", dev.Payee, 0)
			blue.Store(books)
		}
		h.loseBooks()
		blueServer := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { blue.Load().(http.Handler).ServeHTTP(w, r) }))
		h.flags = append(h.flags, "--hub.tenants", fmt.Sprintf("[{id: greenbank, accountSystem: %s}, {id: bluebank, accountSystem: %s}]",
			settings(hubtest.NewServer(t, green).URL), settings(blueServer.URL)))
	}
	h.Process = dev.Start(t, "", h.flags...)
	return h
}

// pay makes a payment and waits until it has a state.
func (h *reconciled) pay(name, amount, state string) string {
	h.t.Helper()
	id := h.Begin(name, dev.TransferBody(amount, "USD"))
	if end, _ := h.AwaitEnd(id); end.TransferState != state {
		h.t.Fatalf("the payment %s is %s, want %s", name, end.TransferState, state)
	}
	return id
}

// plant has the hub's adapter carry out an operation that no payment asked for.
func (h *reconciled) plant(job string, request any) {
	h.t.Helper()
	client, err := hubtest.Dial(h.Addresses.GRPC)
	if err != nil {
		h.t.Fatal(err)
	}
	defer client.Close()
	if _, err := client.Deploy(h.t.Context(), sdk.Resource{Name: "plant.bpmn", Content: []byte(plantFlow)}); err != nil {
		h.t.Fatal(err)
	}
	started, err := client.Create(h.t.Context(), "plant", map[string]any{"job": job, "request": request})
	if err != nil {
		h.t.Fatal(err)
	}
	testkit.Contains(h.t, `"outcome":"done"`, func() string {
		return h.Ask(http.MethodGet, fmt.Sprintf("/api/v1/instances/%d/history", started.Key), "").Body
	})
}

func (h *reconciled) credit(key, amount string) {
	h.t.Helper()
	h.plant(contract.JobCredit, contract.CreditRequest{Tenant: dev.PayeeBank, Key: key, Account: "blue-1", Amount: contract.Amount{Value: amount, Currency: "USD"}})
}

// restartWithoutLegs is for the payments that a test reverses: ams.reverse undoes only what a flow without legs has posted.
func (h *reconciled) restartWithoutLegs() {
	h.End(syscall.SIGTERM)
	h.Process = dev.StartWithoutLegs(h.t, h.Data, h.flags...)
}

func (h *reconciled) reverse(tenant, id, operation string) {
	h.t.Helper()
	h.plant(contract.JobReverse, contract.ReverseRequest{Tenant: tenant, Key: id + ":reverse", OriginalKey: id + ":" + operation})
}

func (h *reconciled) expectBreaks(r dev.Report, want ...string) {
	h.t.Helper()
	var got []string
	for _, b := range r.Breaks {
		got = append(got, strings.Join(strings.Fields(fmt.Sprint(b.TransactionID, " ", b.Kind, " ", b.Source, " ", b.Side, " ", b.FoundAmount)), " "))
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got))); diff != "" {
		h.t.Errorf("breaks of %s (-want +got):\n%s", r.Tenant, diff)
	}
}

func TestReconciliationFindsPlantedBreaksAndNoneInCleanBooks(t *testing.T) {
	for name, books := range map[string]simulatedBooks{"ledger": nil, "fineract": fineractBooks, "blnk": blnkBooks} {
		hubtest.Run(t, name, func(t *testing.T) { testPlantedBreaks(t, startReconciled(t, books)) })
	}
}

func testPlantedBreaks(t *testing.T, h *reconciled) {
	lost := h.pay("lost", "1.00", "COMMITTED")
	h.ExpectReconciled(dev.PayeeBank, "")
	h.End(syscall.SIGTERM)
	h.loseBooks()
	h.Process = dev.Start(t, h.Data, h.flags...)

	twice, refunded := h.pay("twice", "2.00", "COMMITTED"), h.pay("refunded", "50.00", "COMMITTED")
	credited := h.pay("credited", "5000.00", "ABORTED")
	var refund struct{ TransactionID string }
	h.Ask(http.MethodPost, "/channel/transfer/"+refunded+"/refund", `{"amount":{"amount":"20.00","currency":"USD"}}`,
		"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: refund", "Content-Type: application/json").JSON(t, &refund)
	testkit.Contains(t, "COMMITTED", func() string {
		return h.Ask(http.MethodGet, "/channel/transfer/"+refund.TransactionID, "", "Platform-TenantId: "+dev.PayeeBank).Body
	})
	h.restartWithoutLegs()
	changed, undone := h.pay("changed", "3.00", "COMMITTED"), h.pay("undone", "4.00", "COMMITTED")
	fenced := h.pay("reversed", "6000.00", "ABORTED")
	h.credit(fenced+":credit", "6000.00") // a late credit that was reversed is not a break
	h.reverse(dev.PayeeBank, fenced, "credit")

	rows := fmt.Sprintf("Transfer ID,Amount,Currency,Status\n%s,1.00,USD,COMMITTED\n%s,2.00,USD,COMMITTED\n", lost, twice)
	clean := h.ExpectReconciled(dev.PayerBank, rows+fmt.Sprintf("%s,3,USD,COMMITTED\n%s,4,USD,COMMITTED\n%s,50,USD,COMMITTED\n%s,5000,USD,ABORTED\n", changed, undone, refunded, credited),
		"--covers", "outgoing")
	if got := clean.Result.Totals; len(got) != 1 || got[0].BooksDebits != (ops.Sum{Count: 5, Amount: "60.00"}) ||
		got[0].BooksCredits != (ops.Sum{Count: 1, Amount: "20.00"}) || got[0].Statement != got[0].BooksDebits || clean.Result.Payments != 8 {
		t.Errorf("the result is %+v", clean.Result)
	}
	h.expectBreaks(h.Reconcile(dev.PayeeBank, ""), lost+" missing-in-books books credit")

	h.credit(twice+":credit:2", "2.00")
	h.reverse(dev.PayeeBank, changed, "credit")
	h.credit(changed+":credit:2", "30.00")
	h.credit(credited+":credit", "5000.00")
	h.credit("stray:credit", "7.00")
	h.expectBreaks(h.Reconcile(dev.PayeeBank, ""), lost+" missing-in-books books credit", twice+" duplicate books credit 4.00",
		changed+" different-amount books credit 30.00", credited+" different-state books credit 5000.00", "stray missing-in-hub books credit 7.00")

	h.reverse(dev.PayerBank, undone, "book")
	h.plant(contract.JobHold, contract.HoldRequest{Tenant: dev.PayerBank, Key: fenced + ":late-hold", Account: "green-1", Amount: contract.Amount{Value: "8.00", Currency: "USD"}})
	rows += fmt.Sprintf("%s,2.00,USD,COMMITTED\n%s,3.01,USD,COMMITTED\n%s,4.00,USD,ABORTED\n%s,5000,USD,COMMITTED\nunknown,9,USD,COMMITTED\n", twice, changed, undone, credited)
	report := h.Reconcile(dev.PayerBank, rows, "--covers", "outgoing")
	for i, b := range report.Breaks {
		if b.Kind == ops.BreakStaleHold { // Fineract holds its fee too
			report.Breaks[i].FoundAmount = strings.Replace(b.FoundAmount, "8.25", "8.00", 1)
		}
	}
	h.expectBreaks(report, undone+" different-state books debit", fenced+" stale-hold books hold 8.00",
		twice+" duplicate statement 4.00", changed+" different-amount statement 3.01", undone+" different-state statement",
		credited+" different-state statement 5000.00", refunded+" missing-in-statement statement", "unknown missing-in-hub statement 9.00")
}

func (h *reconciled) expectMetric(line string) {
	h.t.Helper()
	testkit.Contains(h.t, line+"\n", func() string { return h.Manage("/metrics").Body })
}

func TestABreakIsQueuedOnceAndRepairedWithAnApproval(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReconciled(t, nil, "--operations.fourEyes", "settle", "--hub.tenants", "[{id: greenbank, latePolicy: reverse}, bluebank]")
		id := h.pay("credited", "5000.00", "ABORTED")
		h.credit(id+":credit", "5000.00")
		if dry := h.Reconcile(dev.PayeeBank, "", "--dry-run"); dry.Result.Raised != 0 || dry.Breaks[0].InboxKey != "" {
			t.Errorf("a dry run queued %+v", dry.Breaks)
		}
		first := h.Reconcile(dev.PayeeBank, "")
		h.Process = h.Again(syscall.SIGTERM, h.flags...)
		second := h.Reconcile(dev.PayeeBank, "")
		key := first.Breaks[0].InboxKey
		if first.Result.Raised != 1 || second.Result.Raised != 0 || second.Breaks[0].InboxKey != key || !second.Breaks[0].Open {
			t.Errorf("the runs report %+v and %+v", first.Breaks, second.Breaks)
		}
		var runs ops.List[ops.Reconciliation]
		var queue ops.List[ops.Inbound]
		h.Ask(http.MethodGet, "/api/v1/reconciliations?tenant=bluebank&state=BREAKS", "").JSON(t, &runs)
		h.Ask(http.MethodGet, "/api/v1/inbox", "").JSON(t, &queue)
		if len(runs.Items) != 3 || runs.Items[1].ID != first.ID || len(queue.Items) != 1 || queue.Items[0].Key != key {
			t.Errorf("the runs are %+v, and the queue is %+v", runs.Items, queue.Items)
		}
		h.expectMetric(`payhub_reconciliation_open_breaks{tenant="greenbank"} 1`)

		var action ops.Action
		asked := h.Ask(http.MethodPost, "/api/v1/inbox/"+key+"/refund", `{"reason":"never paid for"}`, "Content-Type: application/json", "X-Operator: maker")
		if asked.JSON(t, &action); action.State != contract.ActionStateWaiting {
			t.Fatalf("the refund: %d %s\n%s", asked.Status, asked.Body, h.Log())
		}
		expectMoney(t, h.Process, "green 1000.00 (held 0.00), blue 5000.00") // neither the late policy nor the maker alone moves money
		approved := h.Ask(http.MethodPost, "/api/v1/actions/"+action.Action.ID+"/approve", `{"reason":"agreed"}`, "Content-Type: application/json", "X-Operator: checker")
		if approved.JSON(t, &action); action.State != contract.ActionStateDone {
			t.Fatalf("the approval: %d %s", approved.Status, approved.Body)
		}
		testkit.Contains(t, "blue 0.00", h.Money)
		h.expectMetric(`payhub_reconciliation_open_breaks{tenant="greenbank"} 0`)
		h.ExpectReconciled(dev.PayeeBank, "")
	})
}

func TestAPaymentInFlightIsNotABreak(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReconciled(t, nil)
		setFaults(t, h.Process, dev.Fault{Kind: "error-5xx", Target: "greenbank/book", Share: 1})
		h.Begin("credited, not booked", dev.TransferBody("10.50", "USD"))
		testkit.Contains(t, "green 1000.00 (held 10.50), blue 10.50", h.Money)
		for _, tenant := range []string{dev.PayerBank, dev.PayeeBank} {
			if r := h.Reconcile(tenant, ""); r.State != ops.ReconciliationClean || r.Result.InFlight != 1 {
				t.Errorf("%s: %+v %+v", tenant, r.Result, r.Breaks)
			}
		}
	})
}

func TestTheDailyReconciliationRunsOnceAndByDefaultNotBeforeTheFirstPayment(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReconciled(t, nil, "--hub.tenants", `[{id: greenbank, reconciliation: {daily: "00:00"}}, bluebank]`)
		h.expectMetric(`payhub_reconciliation_overdue{tenant="greenbank"} 0`)
		h.Process = h.Again(syscall.SIGTERM, h.flags...)
		h.Reconcile(dev.PayeeBank, "") // it runs after whatever the schedule has queued
		var runs ops.List[ops.Reconciliation]
		h.Ask(http.MethodGet, "/api/v1/reconciliations?date="+time.Now().UTC().AddDate(0, 0, -1).Format(time.DateOnly), "").JSON(t, &runs)
		if len(runs.Items) != 1 || runs.Items[0].Tenant != dev.PayerBank || runs.Items[0].By != "schedule" || runs.Items[0].State != ops.ReconciliationClean {
			t.Errorf("yesterday's runs are %+v", runs.Items)
		}
	})
}

func TestReconcileCommand(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, folder, today := startReconciled(t, nil, "--engine.partitions", "3"), t.TempDir(), time.Now().UTC().Format(time.DateOnly)
		statement, report := filepath.Join(folder, "statement.csv"), filepath.Join(folder, "report.csv")
		if err := os.WriteFile(statement, []byte("Ref;Sum\n=1+1;1.234,50\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			args string
			code int
			want string
		}{
			{"", 0, "CLEAN"},
			{"--tenant pinkbank", 1, "(bluebank, greenbank)"},
			{"--date 31/05/2026", 1, "is not a day such as"},
			{"--date 2999-01-01", 1, "has not begun"},
			{"--currency USD", 2, "--statement"},
			{"--statement FILE", 1, "no row has the headings"},
			{"--statement FILE --column sum=Sum", 1, `no column "sum"`},
			{"--statement FILE --column id=Ref --column amount=Sum", 1, "no currency column"},
			{"--statement FILE --column id=Ref --column amount=Sum --currency EUR --csv " + report, 4, "1234.50 EUR"},
		} {
			code, out, errs := h.Command(append([]string{"reconcile", "--tenant", "greenbank", "--date", today}, strings.Fields(strings.Replace(c.args, "FILE", statement, 1))...)...)
			if code != c.code || !strings.Contains(out+errs, c.want) {
				t.Errorf("%s: exit code %d, want %d and %q:\n%s%s", c.args, code, c.code, c.want, out, errs)
			}
		}
		text, _ := os.ReadFile(report)
		rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
		if err != nil || len(rows) != 5 || rows[3][12] != "1234.50" || rows[4][3] != "missing-in-hub" || rows[4][6] != "'=1+1" {
			t.Errorf("the report is (%v)\n%s", err, text)
		}
	})
}
