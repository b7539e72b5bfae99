package fineract_test

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
)

// charging is a Fineract that takes 0.25 for a withdrawal, with alice's account.
func charging(t *testing.T, opening int64) *fineracttest.Subject {
	t.Helper()
	subject, err := fineracttest.Make(fineractdouble.Options{WithdrawalFee: 25})
	must(t, err)
	t.Cleanup(func() { must(t, subject.Close()) })
	must(t, subject.OpenAccount("alice", "Alice", usd(opening), ams.PartyID{}))
	return subject
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func expectRefusal(t *testing.T, outcome ams.Outcome[ams.Receipt], code ams.Code) {
	t.Helper()
	if no, _ := outcome.Rejection(); no.Code != code {
		t.Fatalf("got %s, expected %s", outcome, code)
	}
}

func TestWhatCannotPayItsFeeIsRefusedBeforeAnythingIsHeld(t *testing.T) {
	system := charging(t, 24).System()
	must(t, system.Credit(t.Context(), ams.CreditRequest{Reference: "in:credit", Account: "alice", Amount: usd(200)}).Err())
	expectRefusal(t, hold(system, t), ams.CodeInsufficientFunds)
	expectBalance(t, system, 224, 0)
}

func TestTheFeeIsHeldAndBookedWithTheAmount(t *testing.T) {
	for name, fee := range map[string]int64{"the same fee": 25, "a lower fee": 10, "a higher fee": 40} {
		t.Run(name, func(t *testing.T) {
			subject := charging(t, 240)
			must(t, hold(subject.System(), t).Err())
			expectBalance(t, subject.System(), 240, 225)
			subject.Double.SetWithdrawalFee(fee)
			must(t, subject.Restart())
			system := subject.System()
			must(t, system.Book(t.Context(), ams.BookRequest{Reference: "t:book", Hold: "t:hold", Amount: usd(200)}).Err())
			expectBalance(t, system, 40-fee, 0)
			if status, _ := system.Status(t.Context(), "t:hold").Value(); status.State != ams.StateBooked || status.Booked != usd(200) {
				t.Errorf("the hold is %+v", status)
			}
			if status, _ := system.Status(t.Context(), "t:book").Value(); status.Receipt.Charge != usd(fee) {
				t.Errorf("the booking is %+v", status)
			}
			statement, _ := system.Statement(t.Context(), ams.StatementRequest{Account: "alice"}).Value()
			var lines [][2]int64
			for _, line := range statement.Lines {
				lines = append(lines, [2]int64{line.Amount.Minor, line.Balance.Minor})
			}
			if want := [][2]int64{{240, 240}, {-200, 40}, {-fee, 40 - fee}}; !slices.Equal(lines, want) {
				t.Errorf("amounts and balances on the statement are %v, expected %v", lines, want)
			}
		})
	}
}

func TestAReleaseGivesTheFeeBack(t *testing.T) {
	system := charging(t, 225).System()
	must(t, hold(system, t).Err())
	expectBalance(t, system, 225, 225)
	must(t, system.Release(t.Context(), ams.ReleaseRequest{Reference: "t:release", Hold: "t:hold"}).Err())
	expectBalance(t, system, 225, 0)
}

// The second attempt meets its own hold, at a Fineract that has forgotten the keys and would refuse another quote.
func TestAHoldWithAFeeIsFoundAgain(t *testing.T) {
	var lost atomic.Bool
	system := bank(t, fineractdouble.Options{User: "mifos", Password: "password", WithdrawalFee: 25}, func(h http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Header.Del("Idempotency-Key")
			if r.URL.Query().Has("action") && !lost.Swap(true) {
				h.ServeHTTP(httptest.NewRecorder(), r)
				h.(*fineractdouble.Server).SetWithdrawalFee(900)
				w.WriteHeader(http.StatusBadGateway)
				return
			}
			h.ServeHTTP(w, r)
		})
	}, basic)
	if outcome := hold(system, t); outcome.Kind() != ams.KindUnknown {
		t.Fatalf("the first attempt: %s", outcome)
	}
	must(t, hold(system, t).Err())
	expectBalance(t, system, 1000, 225)
}
