//go:build integration || slow

package fineractdouble_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// bank is a double with alice (10.00 USD) and bob (0), and words to speak to it.
type bank struct {
	*testing.T
	double *fineractdouble.Server
}

func newBank(t *testing.T, options fineractdouble.Options) bank {
	t.Helper()
	options.Tenants, options.User, options.Password = []string{"green", "blue"}, "mifos", "password"
	b := bank{t, fineractdouble.New(options)}
	for _, name := range []string{"alice", "bob"} { // in this order, so that alice has the id 1
		cents := map[string]int64{"alice": 1000}[name]
		err := b.double.OpenAccount(fineractdouble.Account{
			Tenant: "green", ExternalID: name, Holder: strings.ToUpper(name), Opening: money.Amount{Minor: cents, Currency: "USD"},
			Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: "27" + name}},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() {
		if err := b.double.Check("green"); err != nil {
			t.Error(err)
		}
	})
	return b
}

// send makes a request with credentials and gives status, the most particular error code, and the body.
func (b bank) send(method, path, key string, body any) (int, string, map[string]any, http.Header) {
	b.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		b.Fatal(err)
	}
	r := httptest.NewRequestWithContext(b.Context(), method, fineractdouble.Root+path, bytes.NewReader(text))
	r.SetBasicAuth("mifos", "password")
	r.Header.Set("Fineract-Platform-TenantId", "green")
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	w := httptest.NewRecorder()
	b.double.ServeHTTP(w, r)
	return read(w)
}

func read(w *httptest.ResponseRecorder) (int, string, map[string]any, http.Header) {
	text, _ := io.ReadAll(w.Body)
	var answer map[string]any
	_ = json.Unmarshal(text, &answer)
	code := ""
	if causes, _ := answer["errors"].([]any); len(causes) > 0 {
		code, _ = causes[0].(map[string]any)["userMessageGlobalisationCode"].(string)
	}
	return w.Code, code, answer, w.Header()
}

// transfer sends a transfer command.
func (b bank) transfer(action, role, account, code, amount string) (int, string) {
	b.Helper()
	status, no, _, _ := b.send("POST", "/interoperation/transfers?action="+action, "", body(role, account, code, amount))
	return status, no
}

func body(role, account, code, amount string) map[string]any {
	return map[string]any{
		"transactionCode": code, "transferCode": code, "accountId": account, "transactionRole": role,
		"amount": map[string]any{"amount": json.Number(amount), "currency": "USD"},
	}
}

func (b bank) expect(got int, code string, wantStatus int, wantCode string) {
	b.Helper()
	if got != wantStatus || code != wantCode {
		b.Fatalf("got %d %s, expected %d %s", got, code, wantStatus, wantCode)
	}
}

// balance expects balance and availability of an account.
func (b bank) balance(account, ledger, available string) {
	b.Helper()
	_, _, a, _ := b.send("GET", "/interoperation/accounts/"+account, "", nil)
	if got := fmt.Sprintf("%.2f %.2f", a["accountBalance"], a["availableBalance"]); got != ledger+" "+available {
		b.Fatalf("%s has %s, expected %s %s", account, got, ledger, available)
	}
}

const (
	onHold    = "error.msg.interop.transfer.already.on.hold"
	committed = "error.msg.interop.transfer.already.committed"
	missing   = "error.msg.interop.onhold.transfer.missing"
)

// Each row of Fineract's transfers: commands in order, "ACTION ROLE ACCOUNT CODE AMOUNT = STATUS [ERROR]", then what alice and bob have.
func TestTransfers(t *testing.T) {
	for _, test := range []struct {
		row, commands, alice, bob string
	}{
		{"PREPARE of a payer holds", "PREPARE PAYER alice t 2.00 = 200", "10.00 8.00", "0.00 0.00"},
		{"PREPARE of a payee does nothing, not even look", "PREPARE PAYEE nobody t 2.00 = 200", "10.00 10.00", "0.00 0.00"},
		{"PREPARE twice", "PREPARE PAYER alice t 2.00 = 200; PREPARE PAYER alice t 2.00 = 403 " + onHold, "10.00 8.00", "0.00 0.00"},
		{"PREPARE after the hold was released", "PREPARE PAYER alice t 2.00 = 200; RELEASE PAYER alice t 2.00 = 200; PREPARE PAYER alice t 2.00 = 403 " + onHold, "10.00 10.00", "0.00 0.00"},
		{"PREPARE of too much", "PREPARE PAYER alice t 10.01 = 403 error.msg.savingsaccount.transaction.insufficient.account.balance", "10.00 10.00", "0.00 0.00"},
		{"CREATE of a held payer", "PREPARE PAYER alice t 2.00 = 200; CREATE PAYER alice t 2.00 = 200", "8.00 8.00", "0.00 0.00"},
		{"CREATE without a hold", "CREATE PAYER alice t 2.00 = 404 " + missing, "10.00 10.00", "0.00 0.00"},
		{"CREATE of another total than the hold's", "PREPARE PAYER alice t 2.00 = 200; CREATE PAYER alice t 1.00 = 404 " + missing, "10.00 8.00", "0.00 0.00"},
		{"CREATE after RELEASE is taken", "PREPARE PAYER alice t 2.00 = 200; RELEASE PAYER alice t 2.00 = 200; CREATE PAYER alice t 2.00 = 200", "8.00 8.00", "0.00 0.00"},
		{"CREATE twice", "PREPARE PAYER alice t 2.00 = 200; CREATE PAYER alice t 2.00 = 200; CREATE PAYER alice t 2.00 = 403 " + committed, "8.00 8.00", "0.00 0.00"},
		{"CREATE of a payee deposits", "CREATE PAYEE bob t 2.00 = 200", "10.00 10.00", "2.00 2.00"},
		{"CREATE of a payee twice", "CREATE PAYEE bob t 2.00 = 200; CREATE PAYEE bob t 2.00 = 403 " + committed, "10.00 10.00", "2.00 2.00"},
		{"CREATE of a payee with the code of another account", "CREATE PAYEE bob t 2.00 = 200; CREATE PAYEE alice t 2.00 = 200", "12.00 12.00", "2.00 2.00"},
		{"RELEASE of what was never held", "RELEASE PAYER alice t 2.00 = 404 " + missing, "10.00 10.00", "0.00 0.00"},
		{"RELEASE twice", "PREPARE PAYER alice t 2.00 = 200; RELEASE PAYER alice t 2.00 = 200; RELEASE PAYER alice t 2.00 = 404 " + missing, "10.00 10.00", "0.00 0.00"},
		{"RELEASE after CREATE", "PREPARE PAYER alice t 2.00 = 200; CREATE PAYER alice t 2.00 = 200; RELEASE PAYER alice t 2.00 = 404 " + missing, "8.00 8.00", "0.00 0.00"},
		{"an account that is not there", "CREATE PAYEE nobody t 2.00 = 404 error.msg.saving.account.id.invalid", "10.00 10.00", "0.00 0.00"},
	} {
		t.Run(test.row, func(t *testing.T) {
			b := newBank(t, fineractdouble.Options{})
			for command := range strings.SplitSeq(test.commands, "; ") {
				asked, wanted, _ := strings.Cut(command, " = ")
				words := strings.Fields(asked)
				status, code := b.transfer(words[0], words[1], words[2], words[3], words[4])
				if got := strings.TrimSpace(fmt.Sprint(status, " ", code)); got != wanted {
					t.Fatalf("%s: got %s", command, got)
				}
			}
			for account, want := range map[string]string{"alice": test.alice, "bob": test.bob} {
				ledger, available, _ := strings.Cut(want, " ")
				b.balance(account, ledger, available)
			}
		})
	}
}

func TestHoldsNeverExpire(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	b := newBank(t, fineractdouble.Options{Now: func() time.Time { return now }})
	status, code := b.transfer("PREPARE", "PAYER", "alice", "t", "2.00")
	b.expect(status, code, 200, "")
	now = now.AddDate(1, 0, 0)
	b.balance("alice", "10.00", "8.00")
}

// There is no question about a transfer: what is stored of it is found in the savings transactions alone.
func TestThereIsNoStatus(t *testing.T) {
	b := newBank(t, fineractdouble.Options{})
	b.transfer("PREPARE", "PAYER", "alice", "t", "2.00")
	for _, path := range []string{"/interoperation/transactions/t/transfers/t", "/interoperation/transactions/t/quotes/q"} {
		if status, _, answer, _ := b.send("GET", path, "", nil); status != 200 || answer != nil {
			t.Errorf("%s: %d %v", path, status, answer)
		}
	}
	if _, _, answer, _ := b.send("GET", "/interoperation/transactions/t/requests/r", "", nil); answer["state"] != "REJECTED" {
		t.Errorf("a request is %v", answer["state"])
	}
	_, _, page, _ := b.send("GET", "/savingsaccounts?externalId=alice", "", nil)
	id := page["pageItems"].([]any)[0].(map[string]any)["id"]
	_, _, account, _ := b.send("GET", fmt.Sprintf("/savingsaccounts/%v?associations=transactions", id), "", nil)
	newest := account["transactions"].([]any)[0].(map[string]any)
	if newest["paymentDetailData"] != nil || fmt.Sprint(newest["transactionType"].(map[string]any)["id"]) != "20" { // a hold shows no transfer code
		t.Errorf("the newest transaction is %v", newest)
	}
}

func TestIdempotencyKeys(t *testing.T) {
	b := newBank(t, fineractdouble.Options{})
	ask := func(key, account, amount string) (int, string, bool) {
		status, code, _, header := b.send("POST", "/interoperation/transfers?action=CREATE", key, body("PAYEE", account, "code-"+amount, amount))
		return status, code, header.Get("x-served-from-cache") == "true"
	}
	first, _, cached := ask("k", "bob", "2.00")
	again, _, cachedAgain := ask("k", "bob", "2.00")
	if first != 200 || again != 200 || cached || !cachedAgain {
		t.Errorf("first %d from cache %t, again %d from cache %t", first, cached, again, cachedAgain)
	}
	if status, _, cached := ask("k", "alice", "3.00"); status != 200 || !cached {
		t.Errorf("the key with another body and account: %d, from cache %t", status, cached)
	}
	b.balance("alice", "10.00", "10.00")
	if status, _, cached := ask("refused", "nobody", "2.00"); status != 404 || cached {
		t.Errorf("a refusal: %d from cache %t", status, cached)
	}
	if status, code, cached := ask("refused", "bob", "2.00"); status != 404 || code == "" || !cached {
		t.Errorf("a refusal is kept: %d %s from cache %t", status, code, cached)
	}
}

// Of many with one key one runs; the others are told that it does, or get its answer.
func TestTheSameKeyAtOnceIs425(t *testing.T) {
	b := newBank(t, fineractdouble.Options{Seed: 7, Slow: 20 * time.Millisecond})
	var asking sync.WaitGroup
	var mu sync.Mutex
	seen := map[int]int{}
	for range 10 {
		asking.Go(func() {
			status, _, _, _ := b.send("POST", "/interoperation/transfers?action=CREATE", "k", body("PAYEE", "bob", "t", "2.00"))
			mu.Lock()
			seen[status]++
			mu.Unlock()
		})
	}
	asking.Wait()
	if seen[425] == 0 || seen[425]+seen[200] != 10 {
		t.Errorf("the answers were %v", seen)
	}
	b.balance("bob", "2.00", "2.00")
}

func TestAnOptimisticLockHasNoEffectAndIsStoredUnderItsKey(t *testing.T) {
	b := newBank(t, fineractdouble.Options{Seed: 3, Conflicts: 0.9})
	seen := map[int]int{}
	for range 50 {
		status, _, _, header := b.send("POST", "/interoperation/transfers?action=CREATE", "k", body("PAYEE", "bob", "t", "2.00"))
		seen[status]++
		if header.Get("x-served-from-cache") == "true" {
			break
		}
	}
	if seen[409] != 2 || len(seen) != 1 {
		t.Errorf("the answers were %v", seen)
	}
	b.balance("bob", "0.00", "0.00")
}

func TestWhoMayAsk(t *testing.T) {
	b := newBank(t, fineractdouble.Options{})
	for _, test := range []struct {
		tenant, user, password string
		status                 int
	}{
		{"green", "mifos", "password", 200},
		{"green", "mifos", "wrong", 401},
		{"green", "", "", 401},
		{"nowhere", "mifos", "password", 400},
		{"", "mifos", "password", 400},
		{"blue", "mifos", "password", 404},
	} {
		r := httptest.NewRequestWithContext(t.Context(), "GET", fineractdouble.Root+"/interoperation/accounts/alice", nil)
		if test.user != "" {
			r.SetBasicAuth(test.user, test.password)
		}
		if test.tenant != "" {
			r.Header.Set("Fineract-Platform-TenantId", test.tenant)
		}
		w := httptest.NewRecorder()
		b.double.ServeHTTP(w, r)
		if w.Code != test.status {
			t.Errorf("%+v: got %d", test, w.Code)
		}
	}
}

func TestParties(t *testing.T) {
	b := newBank(t, fineractdouble.Options{})
	path := "/interoperation/parties/"
	status, _, found, _ := b.send("GET", path+"MSISDN/27alice", "", nil)
	if status != 200 || found["accountId"] != "alice" {
		t.Errorf("%d %v", status, found)
	}
	status, code, _, _ := b.send("GET", path+"MSISDN/000", "", nil)
	b.expect(status, code, 404, "error.msg.interop.account.not.found")
	status, code, _, _ = b.send("POST", path+"MSISDN/28alice", "", map[string]string{"accountId": "alice"})
	b.expect(status, code, 403, "error.msg.interop.duplicate.account.identifier") // one per type and account
	status, code, _, _ = b.send("POST", path+"EMAIL/a@b", "", map[string]string{"accountId": "alice"})
	b.expect(status, code, 200, "")
	status, code, _, _ = b.send("DELETE", path+"EMAIL/a@b", "", nil)
	b.expect(status, code, 200, "")
	status, code, _, _ = b.send("GET", path+"EMAIL/a@b", "", nil)
	b.expect(status, code, 404, "error.msg.interop.account.not.found")
}

func TestSavingsAndLoans(t *testing.T) {
	b := newBank(t, fineractdouble.Options{WithdrawalFee: 25})
	amount := func(extra ...any) map[string]any {
		m := map[string]any{"transactionAmount": 2, "transactionDate": "02 January 2026", "locale": "en", "dateFormat": "dd MMMM yyyy"}
		for i := 0; i < len(extra); i += 2 {
			m[extra[i].(string)] = extra[i+1]
		}
		return m
	}
	var alice string
	_, _, page, _ := b.send("GET", "/savingsaccounts?externalId=alice", "", nil)
	alice = fmt.Sprintf("/savingsaccounts/%v", page["pageItems"].([]any)[0].(map[string]any)["id"])
	status, code, deposit, _ := b.send("POST", alice+"/transactions?command=deposit", "", amount())
	b.expect(status, code, 200, "")
	status, code, _, _ = b.send("POST", alice+"/transactions?command=holdAmount", "", amount())
	b.expect(status, code, 400, "validation.msg.savingsaccount.reasonForBlock.cannot.be.blank")
	status, code, hold, _ := b.send("POST", alice+"/transactions?command=holdAmount", "", amount("reasonForBlock", "test"))
	b.expect(status, code, 200, "")
	b.balance("alice", "12.00", "10.00")
	status, code, _, _ = b.send("POST", fmt.Sprintf("%s/transactions/%v?command=releaseAmount", alice, hold["resourceId"]), "", map[string]any{})
	b.expect(status, code, 200, "")
	status, code, _, _ = b.send("POST", fmt.Sprintf("%s/transactions/%v?command=undo", alice, deposit["resourceId"]), "", map[string]any{})
	b.expect(status, code, 200, "")
	b.balance("alice", "10.00", "10.00")
	b.send("POST", alice+"?command=block", "", map[string]any{})
	status, code = b.transfer("CREATE", "PAYEE", "alice", "t", "1.00")
	b.expect(status, code, 403, "error.msg.saving.account.blocked.transaction.not.allowed")
	b.send("POST", alice+"?command=unblock", "", map[string]any{})
	status, _, quote, _ := b.send("POST", "/interoperation/quotes", "", map[string]any{
		"transactionCode": "t", "quoteCode": "q", "accountId": "alice", "transactionRole": "PAYER", "amountType": "SEND", "amount": map[string]any{"amount": 1, "currency": "USD"},
	})
	if fee, _ := quote["fspFee"].(map[string]any); status != 200 || fmt.Sprintf("%.2f", fee["amount"]) != "0.25" || quote["fspCommission"] != nil {
		t.Errorf("a payer's quote: %d %v", status, quote)
	}
	b.double.OpenLoan("green", "000007", "Alice", money.Amount{Minor: 500, Currency: "USD"})
	status, _, loan, _ := b.send("POST", "/interoperation/transactions/000007/loanrepayment", "", amount())
	if status != 200 || loan["transferCode"] != nil || loan["resourceId"] == nil {
		t.Errorf("a repayment: %d %v", status, loan)
	}
	status, code, _, _ = b.send("POST", "/interoperation/transfers?action=CREATE", "", map[string]any{"surprise": 1})
	b.expect(status, code, 400, "error.msg.parameter.unsupported")
}

// The same seed has the same faults.
func TestTheSameSeedIsTheSameTrace(t *testing.T) {
	trace := func() (seen []int) {
		b := newBank(t, fineractdouble.Options{Seed: 42, Conflicts: 0.3})
		for i := range 40 {
			status, _ := b.transfer("CREATE", "PAYEE", "bob", fmt.Sprint(i), "0.01")
			seen = append(seen, status)
		}
		return seen
	}
	if first, second := trace(), trace(); fmt.Sprint(first) != fmt.Sprint(second) {
		t.Errorf("%v\n%v", first, second)
	}
}
