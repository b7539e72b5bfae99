package fineract_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
)

var mifos = fineractdouble.Options{User: "mifos", Password: "password"}

// replacing replaces a text in the simulator's responses.
func replacing(old, replacement string) func(http.Handler) http.Handler {
	return func(h http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			recorded := httptest.NewRecorder()
			h.ServeHTTP(recorded, r)
			w.WriteHeader(recorded.Code)
			_, _ = w.Write(bytes.ReplaceAll(recorded.Body.Bytes(), []byte(old), []byte(replacement)))
		})
	}
}

// product adds fields to every savings account.
func product(fields string) func(http.Handler) http.Handler {
	return replacing(`"summary":`, fields+`,"summary":`)
}

func TestAHoldThatCouldNotBeBookedIsRejected(t *testing.T) {
	for name, test := range map[string]struct {
		product fineractdouble.Product
		code    ams.Code
	}{
		"no decimals":     {fineractdouble.Product{WholeUnits: true}, ams.CodeInvalidRequest},
		"lock-in period":  {fineractdouble.Product{LockinDays: 30}, ams.CodeAccountFrozen},
		"unquoted charge": {fineractdouble.Product{FlatFee: 1}, ams.CodeInsufficientFunds},
		"minimum balance": {fineractdouble.Product{MinimumBalance: 1}, ams.CodeInsufficientFunds},
	} {
		t.Run(name, func(t *testing.T) {
			system := withProduct(t, 250, test.product).System()
			expectRefusal(t, holdOf(t, system, "t", 250), test.code)
			expectBalance(t, system, 250, test.product.MinimumBalance)
		})
	}
	for fields, code := range map[string]ams.Code{
		`"currency":{"decimalPlaces":0,"inMultiplesOf":5}`: ams.CodeInvalidRequest, `"subStatus":{"blockDebit":true}`: ams.CodeAccountFrozen,
	} {
		expectRefusal(t, hold(bank(t, mifos, product(fields), basic), t), code)
	}
}

// withProduct is a simulated Fineract in which alice's account has a product.
func withProduct(t *testing.T, opening int64, p fineractdouble.Product) *fineracttest.Subject {
	t.Helper()
	subject, err := fineracttest.Make(fineractdouble.Options{SwappedCodes: true})
	must(t, err)
	t.Cleanup(func() { must(t, subject.Close()) })
	must(t, subject.Double.OpenAccount(fineractdouble.Account{Tenant: fineracttest.Tenant, ExternalID: "alice", Opening: usd(opening), Product: p}))
	return subject
}

func holdOf(t *testing.T, system ams.System, id string, cents int64) ams.Outcome[ams.Receipt] {
	return system.Hold(t.Context(), ams.HoldRequest{Reference: ams.ReferenceOf(id, ams.OperationHold), Account: "alice", Amount: usd(cents)})
}

func book(t *testing.T, system ams.System, cents int64) ams.Outcome[ams.Receipt] {
	return system.Book(t.Context(), ams.BookRequest{Reference: "t:book", Hold: "t:hold", Amount: usd(cents)})
}

// post sends a command to a simulator, past the adapter.
func post(t *testing.T, double http.Handler, path, body string) {
	t.Helper()
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, fineractdouble.Root+path, strings.NewReader(body))
	r.SetBasicAuth("mifos", "password")
	r.Header.Set("Fineract-Platform-TenantId", fineracttest.Tenant)
	if double.ServeHTTP(w, r); w.Code != http.StatusOK {
		t.Errorf("%s: %d %s", path, w.Code, w.Body)
	}
}

func prepare(t *testing.T, double http.Handler, account, code, amount, note string) {
	t.Helper()
	post(t, double, "/interoperation/transfers?action=PREPARE", fmt.Sprintf(
		`{"transactionRole":"PAYER","accountId":%q,"transactionCode":%[2]q,"transferCode":%[2]q,"amount":{"amount":%s,"currency":"USD"},"note":%q}`,
		account, code, amount, note))
}

// Another node places its hold between the validation of this one and its PREPARE. Fineract would then book neither.
func TestHoldsThatOverlapOnAnOverdraftAreNotBothKept(t *testing.T) {
	var double http.Handler
	race := sync.OnceFunc(func() { prepare(t, double, "carol", "other", "30", "") })
	system := bank(t, mifos, func(h http.Handler) http.Handler {
		double = h
		must(t, h.(*fineractdouble.Server).OpenAccount(fineractdouble.Account{
			Tenant: "green", ExternalID: "carol", Opening: usd(1000), Product: fineractdouble.Product{Overdraft: 10000},
		}))
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Has("action") {
				race()
			}
			h.ServeHTTP(w, r)
		})
	}, basic)
	for _, reference := range []ams.Reference{"racing:hold", "later:hold"} {
		expectRefusal(t, system.Hold(t.Context(), ams.HoldRequest{Reference: reference, Account: "carol", Amount: usd(3000)}), ams.CodeInsufficientFunds)
	}
	if got, _ := system.Balance(t.Context(), "carol").Value(); got.Available != usd(8000) {
		t.Errorf("carol has %+v", got)
	}
}

func TestAnOverdraftIsUsedByOneHold(t *testing.T) {
	system := withProduct(t, 1000, fineractdouble.Product{Overdraft: 10000}).System()
	must(t, holdOf(t, system, "t", 5000).Err())
	must(t, book(t, system, 5000).Err())
}

func TestACreditThatWouldBeRoundedIsRejected(t *testing.T) {
	system := withProduct(t, 1000, fineractdouble.Product{WholeUnits: true}).System()
	expectRefusal(t, system.Credit(t.Context(), ams.CreditRequest{Reference: "u:credit", Account: "alice", Amount: usd(40)}), ams.CodeInvalidRequest)
	must(t, credit(t, system).Err())
	expectBalance(t, system, 1200, 0)
}

func TestAFeeWithMoreDecimalsIsRoundedUp(t *testing.T) {
	system := withProduct(t, 2000, fineractdouble.Product{FeeBasisPoints: 150, QuotesFee: true}).System()
	must(t, holdOf(t, system, "t", 1010).Err()) // 0.1515
	expectBalance(t, system, 2000, 1026)
	if receipt, _ := book(t, system, 1010).Value(); receipt.Charge != usd(15) {
		t.Errorf("the booking is %+v", receipt)
	}
	expectBalance(t, system, 975, 0)
}

func TestAReceiptKeepsTheInstant(t *testing.T) {
	options, now := mifos, time.Date(2026, 12, 25, 22, 17, 17, 0, time.UTC)
	options.Now = func() time.Time { return now }
	if receipt, _ := credit(t, bank(t, options, plain, basic)).Value(); !receipt.At.Equal(now) {
		t.Errorf("the receipt is of %s", receipt.At)
	}
}

func TestSimultaneousCreditsAllFinishDespiteConflicts(t *testing.T) {
	options := mifos
	options.Conflicts = 0.3
	system := bank(t, options, plain, basic)
	var all sync.WaitGroup
	for i := range 50 {
		all.Go(func() {
			request := ams.CreditRequest{Reference: ams.Reference(strings.Repeat("t", i+1)), Account: "alice", Amount: usd(1)}
			for attempt := 0; attempt < 5 && system.Credit(t.Context(), request).Err() != nil; attempt++ {
			}
		})
	}
	all.Wait()
	expectBalance(t, system, 1050, 0)
}

// Fineract crashed after it had placed the hold and before it stored the response, so the key responds 425 for ever.
func TestAKeyLeftBehindByACrashIsAbandoned(t *testing.T) {
	for cents, held := range map[int64]int64{200: 200, 600: 0} { // the repeat of 6.00 is rejected for lack of funds
		var stuck atomic.Value
		var minutes atomic.Int64
		system := bank(t, mifos, func(h http.Handler) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				key := r.Header.Get("Idempotency-Key")
				if r.URL.Query().Has("action") && stuck.CompareAndSwap(nil, key) {
					h.ServeHTTP(httptest.NewRecorder(), r)
				}
				if stuck.Load() == key {
					w.WriteHeader(http.StatusTooEarly)
					return
				}
				h.ServeHTTP(w, r)
			})
		}, func(o *fineract.Options, url string) {
			basic(o, url)
			o.Now = func() time.Time { return time.Unix(60*minutes.Load(), 0) }
		})
		var outcome ams.Outcome[ams.Receipt]
		for range 3 {
			outcome = system.Hold(t.Context(), ams.HoldRequest{Reference: "t:hold", Account: "alice", Amount: usd(cents)})
			minutes.Add(2)
		}
		if want := map[bool]ams.Kind{true: ams.KindDone, false: ams.KindRejected}[held > 0]; outcome.Kind() != want {
			t.Errorf("the hold of %d is %s", cents, outcome)
		}
		expectBalance(t, system, 1000, held)
	}
}
