//go:build integration || slow

package rails

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// lender is a hub whose tenant has its loans at a simulated Fineract.
type lender struct {
	*hub
	green    v1Client
	fineract *fineractdouble.Server
	url      string
	loans    int
	// losesResponses closes the connection after each command on a loan.
	losesResponses atomic.Bool
	// beforeUndo runs once, when the undo of a disbursement has arrived and Fineract has not executed it yet.
	beforeUndo atomic.Pointer[func()]
}

const acmePaymentType = 2

func withLender(t *testing.T, test func(l *lender)) { withLenderOf(t, setup{}, "", test) }

// withLenderOf takes further keys of the tenant and of its account system, each with a leading comma.
func withLenderOf(t *testing.T, s setup, system string, test func(l *lender)) {
	hubtest.Test(t, func(t *testing.T) {
		l := &lender{fineract: fineractdouble.New(fineractdouble.Options{Tenants: []string{"default"}, User: "u", Password: "p"})}
		for _, id := range []string{"savings", "suspense", "cents"} {
			account := fineractdouble.Account{
				Tenant: "default", ExternalID: id, Holder: "Holder", Opening: money.Amount{Currency: "USD"},
				Aliases: []ams.PartyID{{Type: "ACCOUNT_ID", Identifier: id}},
			}
			if err := l.fineract.OpenAccount(account); err != nil {
				t.Fatal(err)
			}
		}
		l.url = hubtest.NewServer(t, l).URL + fineractdouble.Root
		s.tenant += fmt.Sprintf(`, suspenseAccounts: {USD: suspense}, accountSystem: {kind: fineract, url: %q, `+
			`tenant: default, user: u, password: p, disburseLoans: true, paymentTypes: {default: 1, acme: 2, internal: 3}%s}`, l.url, system)
		l.hub = start(t, s)
		l.green, _ = v1Clients(l.hub)
		test(l)
	})
}

func (l *lender) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Get("command") == "undodisbursal" {
		if interfere := l.beforeUndo.Swap(nil); interfere != nil {
			(*interfere)()
		}
	}
	l.fineract.ServeHTTP(w, r)
	if r.Method == http.MethodPost && strings.Contains(r.URL.Path, "/loans/") && l.losesResponses.Load() {
		panic(http.ErrAbortHandler)
	}
}

// staff sends a command to Fineract.
func (l *lender) staff(path, body string) {
	l.t.Helper()
	l.request(http.MethodPost, path, body)
}

// lastTransaction returns the id of a loan's latest transaction.
func (l *lender) lastTransaction(loan int) string {
	l.t.Helper()
	var page struct{ Content []struct{ ID int } }
	if err := json.Unmarshal(l.request(http.MethodGet, fmt.Sprintf("/loans/%d/transactions", loan), ""), &page); err != nil {
		l.t.Fatal(err)
	}
	return fmt.Sprint(page.Content[len(page.Content)-1].ID)
}

func (l *lender) request(method, path, body string) []byte {
	l.t.Helper()
	r, _ := http.NewRequest(method, l.url+path, strings.NewReader(body))
	r.SetBasicAuth("u", "p")
	r.Header.Set("Fineract-Platform-TenantId", "default")
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		l.t.Fatal(err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		l.t.Fatalf("%s: %s", path, text)
	}
	return text
}

// approve returns the account of a new loan of 100.00, whose borrower gets 98.00. more has further members, with a leading comma.
func (l *lender) approve(more string) string {
	l.loans++
	l.staff("/loans", `{"clientId":1001,"principal":100,"charges":[{"chargeId":1,"amount":2}]`+more+`}`)
	l.staff(fmt.Sprintf("/loans/%d?command=approve", l.loans), "{}")
	return fmt.Sprintf("loan:%09d", l.loans)
}

func accountParty(account string) string {
	return `{"type":"ACCOUNT_ID","id":"` + account + `","institution":"greenbank"}`
}

func (l *lender) pay(from, to, amount string, want ...string) string {
	l.t.Helper()
	return l.green.payment("POST /payments", v1Order(accountParty(from), to, amount, ""), want...).ID
}

// expect waits until a borrower owes an amount, and the rail's clearing account has paid out another. Both are in dollars.
func (l *lender) expect(loan string, owed, paidOut int64) {
	l.t.Helper()
	number, _ := ams.Account(loan).Loan()
	testkit.Succeeds(l.t, "Fineract's books", func() error {
		outstanding, clearing := l.fineract.Outstanding("default", number), l.fineract.LedgerBalance("default", acmePaymentType)
		if outstanding.Minor != 100*owed || clearing != 100*paidOut {
			return fmt.Errorf("%s is owed and %d cents are paid out, want %d and %d dollars", outstanding, clearing, owed, paidOut)
		}
		return nil
	})
}

func (l *lender) expectNoBreaks() {
	l.t.Helper()
	if report := l.Reconcile("greenbank", ""); len(report.Breaks) > 0 {
		l.t.Errorf("the reconciliation has %+v", report.Breaks)
	}
}

func TestALoanIsPaidOutOnceWithItsNetAmount(t *testing.T) {
	withLender(t, func(l *lender) {
		loan := l.approve("")
		l.expectAt("/v1/accounts/ACCOUNT_ID/"+loan+"/balance", `"available":"98.00"`)
		l.pay(loan, walletParty, "100", "ABORTED", "is not the loan's net amount")
		l.pay(l.approve(`,"isTopup":true`), walletParty, "98", "ABORTED", "the loan is a top-up")
		l.pay(l.approve(`,"disbursementData":[{}]`), walletParty, "98", "ABORTED", "the loan is paid in tranches")
		l.pay("savings", accountParty(loan), "1", "ABORTED")

		l.losesResponses.Store(true)
		l.await(l.pay(loan, walletParty, "98"), "COMMITTED")
		l.losesResponses.Store(false)
		l.pay(loan, walletParty, "98", "ABORTED", "is already disbursed")
		l.expect(loan, 100, 98)
		l.expectSends(1)

		toSavings := l.approve("")
		paid := l.pay(toSavings, accountParty("savings"), "98", "COMMITTED")
		l.expectAt("/v1/accounts/ACCOUNT_ID/savings/balance", `"available":"98.00"`)
		if a := l.Ask(http.MethodPost, "/v1/payments/"+paid+"/refunds", "{}", asJSON, asGreenbank, "Idempotency-Key: r"); !strings.Contains(
			a.Body, "make a repayment instead") {
			t.Errorf("the refund of a disbursement gets %d %s", a.Status, a.Body)
		}
		l.pay("savings", accountParty(toSavings), "30", "COMMITTED")
		l.expect(toSavings, 70, 98)

		// The second row of a loan is rejected.
		rows := []string{l.approve(""), l.approve("")}
		var orders []string
		for _, account := range append(rows, rows[0]) {
			orders = append(orders, v1Order(accountParty(account), walletParty, "98", ""))
		}
		var batch struct{ ID string }
		l.green.call("POST /batches", "{"+v1Batch(orders)+"}", "Batch", &batch)
		l.expectAt("/v1/batches/"+batch.ID, `"committed":2`, `"aborted":1`)
		l.expect(rows[1], 100, 3*98)
		l.expectSends(3)
		l.expectNoBreaks()
	})
}

func TestADisbursementIsUndoneOnlyWhenItsPayoutCannotBePaid(t *testing.T) {
	withLender(t, func(l *lender) {
		loan := l.approve("")
		l.adapter.respond(pending, pending)
		id := l.pay(loan, walletParty, "98")
		l.awaitOrder()
		l.run("transfer", "decide", id, "rejected", "--operation", "payout", "--reason", "test")
		l.Await(id, inDoubt("the loan stays disbursed"))
		time.Sleep(30 * time.Second)
		l.pay(loan, walletParty, "98", "ABORTED", "is already disbursed")
		l.expect(loan, 100, 98)

		l.await(l.accepted(l.report("RCP1", `"account":"`+loan+`"`, "10")), "COMMITTED")
		l.adapter.respond(done, rejected)
		l.Await(id, inDoubt("the loan has a repayment"))
		l.expect(loan, 90, 88)

		l.staff("/loans/1/transactions/2", fmt.Sprintf(`{"transactionAmount":0,"dateFormat":"yyyy-MM-dd","transactionDate":%q}`,
			time.Now().Format(time.DateOnly)))
		l.losesResponses.Store(true)
		l.run("transfer", "decide", id, "retry", "--reason", "test")
		l.await(id, "ABORTED")
		l.expect(loan, 0, 0)
		l.await(l.pay(loan, walletParty, "98"), "COMMITTED")
		l.expect(loan, 100, 98)
	})
}

func TestAnUndoThatReversesARepaymentIsInDoubt(t *testing.T) {
	for name, lost := range map[string]bool{"with a response": false, "without a response": true} {
		t.Run(name, func(t *testing.T) {
			withLender(t, func(l *lender) {
				loan := l.approve("")
				body := `{"transactionAmount":%d,"dateFormat":"yyyy-MM-dd","transactionDate":"` + time.Now().Format(time.DateOnly) + `"}`
				l.beforeUndo.Store(new(func() {
					for i := 1; i <= 200; i++ { // These fill a page, and do not count. Each command takes an id.
						l.staff("/loans/1/transactions?command=repayment", fmt.Sprintf(body, 1))
						l.staff(fmt.Sprint("/loans/1/transactions/", 2*i), fmt.Sprintf(body, 0))
					}
					l.staff("/loans/1/transactions?command=repayment", fmt.Sprintf(body, 10))
					l.losesResponses.Store(lost)
				}))
				l.adapter.respond(rejected, rejected)
				id := l.pay(loan, walletParty, "98")
				l.Await(id, inDoubt("another effect than was requested (loan.undo.reversed.repayment.402)"))
				l.expect(loan, 0, 0)
				l.run("transfer", "decide", id, "done", "--reason", "the cash is in the borrower's savings account")
				l.await(id, "ABORTED")

				// That repayment does not concern the loan's next payment.
				l.await(l.pay(loan, walletParty, "98"), "ABORTED")
				l.expect(loan, 0, 0)
			})
		})
	}
}

func TestAReturnedLoanPayoutIsNoRepayment(t *testing.T) {
	withLender(t, func(l *lender) {
		loan := l.approve("")
		l.adapter.respond(pending, pending)
		id := l.pay(loan, walletParty, "98")
		l.awaitOrder()
		l.staff("/loans/1?command=undodisbursal", "{}") // The payout is on its way, so the hub disburses the loan again.
		l.reportReturn(done)
		l.await(id, "COMMITTED")
		l.expect(loan, 100, 98)

		l.reportReturn(returned("A", "98"))
		l.expectReturns(id, "[{booked}]")
		l.expectAt("/v1/accounts/ACCOUNT_ID/suspense/balance", `"available":"98.00"`)
		l.expect(loan, 100, 0)
		l.expectNoBreaks()

		l.adapter.respond(`{"state":"done","providerReference":"R-2"}`, none)
		l.run("transfer", "refund", l.find("A"), "--reason", "the wallet works again")
		l.expect(loan, 100, 98)
	})
}

func TestARepaymentWaitsForTheNextWorkingDay(t *testing.T) {
	withLender(t, func(l *lender) {
		loan, today := l.approve(""), time.Now()
		l.fineract.SetBusinessDate("default", today)
		l.pay(loan, accountParty("savings"), "98", "COMMITTED")
		l.fineract.AddHoliday("default", today)
		fromWallet := l.accepted(l.report("RCP1", `"account":"`+loan+`"`, "10"))
		time.Sleep(40 * time.Second) // longer than its deadline
		fromSavings := l.pay("savings", accountParty(loan), "20")
		time.Sleep(3 * time.Second)
		l.await(fromWallet, "RESERVED")
		l.expect(loan, 100, 0)
		l.expectAt("/api/v1/places", `"kind":"fineract","state":"up"`)

		l.fineract.SetBusinessDate("default", today.AddDate(0, 0, 1))
		l.await(fromWallet, "COMMITTED")
		l.await(fromSavings, "COMMITTED")
		l.expect(loan, 70, -10)
	})
}
