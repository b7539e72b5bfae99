package fineract_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/fineractdouble"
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
		fields string
		code   ams.Code
	}{
		"multiples of 5":     {`"currency":{"decimalPlaces":0,"inMultiplesOf":5}`, ams.CodeInvalidRequest},
		"blocked for debits": {`"subStatus":{"blockDebit":true}`, ams.CodeAccountFrozen},
		"lock-in period": {
			`"lockinPeriodFrequency":200,"lockinPeriodFrequencyType":{"id":3},"timeline":{"activatedOnDate":[2026,1,1]}`, ams.CodeAccountFrozen,
		},
		"unquoted charge": {
			`"charges":[{"isActive":true,"chargeTimeType":{"id":5},"chargeCalculationType":{"id":1},"amountOrPercentage":8.01}]`, ams.CodeInsufficientFunds,
		},
	} {
		t.Run(name, func(t *testing.T) {
			system := bank(t, mifos, product(test.fields), basic)
			expectRefusal(t, hold(system, t), test.code)
			expectBalance(t, system, 1000, 0)
		})
	}
}

func TestACreditThatWouldBeRoundedIsRejected(t *testing.T) {
	system := bank(t, mifos, product(`"currency":{"decimalPlaces":0}`), basic)
	expectRefusal(t, system.Credit(t.Context(), ams.CreditRequest{Reference: "u:credit", Account: "alice", Amount: usd(40)}), ams.CodeInvalidRequest)
	must(t, credit(t, system).Err())
	expectBalance(t, system, 1200, 0)
}

func TestAFeeWithMoreDecimalsIsRoundedUp(t *testing.T) {
	system := bank(t, mifos, replacing(`"fspFee":{"amount":0.000000`, `"fspFee":{"amount":0.1575`), basic)
	must(t, hold(system, t).Err())
	expectBalance(t, system, 1000, 216)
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
