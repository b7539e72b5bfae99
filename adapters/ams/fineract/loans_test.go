package fineract_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
)

// bobsLoan has the same number as Alice's savings account.
var bobsLoan = ams.LoanAccount("alice")

// lender is bank with Bob's loan of 5.00 USD. front may answer a command in the double's place.
func lender(t *testing.T, front func(w http.ResponseWriter, r *http.Request, double http.Handler)) (system ams.System, owed func() money.Amount) {
	t.Helper()
	var double *fineractdouble.Server
	mexico := time.FixedZone("", -6*60*60)
	evening := func() time.Time { return time.Date(2026, 1, 2, 22, 0, 0, 0, mexico) } // the next day in UTC
	system = bank(t, fineractdouble.Options{User: "mifos", Password: "password", Now: evening}, func(h http.Handler) http.Handler {
		double = h.(*fineractdouble.Server)
		double.OpenLoan("green", "alice", "Bob", usd(500))
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if front != nil && r.Method == http.MethodPost {
				front(w, r, h)
				return
			}
			h.ServeHTTP(w, r)
		})
	}, func(o *fineract.Options, url string) {
		basic(o, url)
		o.Now, o.Zone = evening, mexico
	})
	return system, func() money.Amount { return double.Outstanding("green", "alice") }
}

func codeOf[T any](o ams.Outcome[T]) ams.Code {
	no, _ := o.Rejection()
	return no.Code
}

func TestALoanIsPaidBackAndNothingElse(t *testing.T) {
	system, owed := lender(t, nil)
	ctx := t.Context()
	lookUp := func(number string) ams.Outcome[ams.Party] {
		return system.LookupParty(ctx, ams.PartyID{Type: "ACCOUNT_ID", Identifier: number, SubID: "LOAN"})
	}
	pay := func(reference ams.Reference, to ams.Account, amount money.Amount) ams.Code {
		return codeOf(system.Credit(ctx, ams.CreditRequest{Reference: reference, Account: to, Amount: amount}))
	}
	validate := func(way ams.Direction) ams.Code {
		return codeOf(system.Validate(ctx, ams.ValidateRequest{Account: bobsLoan, Direction: way, Amount: usd(1)}))
	}
	if got, _ := lookUp("alice").Value(); got != (ams.Party{Account: bobsLoan, Name: "Bob", Currency: "USD", Standing: ams.StandingOpen}) {
		t.Errorf("the loan is %+v", got)
	}
	for _, c := range []struct {
		what      string
		got, want ams.Code
	}{
		{"looking up another number", codeOf(lookUp("8")), ams.CodePartyNotFound},
		{"paying another number", pay("a", ams.LoanAccount("8"), usd(1)), ams.CodeAccountNotFound},
		{"paying no number", pay("b", ams.LoanAccount(""), usd(1)), ams.CodeAccountNotFound},
		{"another currency", pay("c", bobsLoan, money.Amount{Minor: 100, Currency: "EUR"}), ams.CodeCurrencyMismatch},
		{"a hold", codeOf(system.Hold(ctx, ams.HoldRequest{Reference: "d", Account: bobsLoan, Amount: usd(1)})), ams.CodeUnsupported},
		{"validating a debit", validate(ams.DirectionDebit), ams.CodeUnsupported},
		{"validating a credit", validate(ams.DirectionCredit), ""},
		{"paying it off", pay("e", bobsLoan, usd(500)), ""},
		{"the same again", pay("e", bobsLoan, usd(500)), ""},
		{"paying more", pay("f", bobsLoan, usd(1)), ams.CodeAccountClosed},
		{"validating more", validate(ams.DirectionCredit), ams.CodeAccountClosed},
	} {
		if c.got != c.want {
			t.Errorf("%s: %q, not %q", c.what, c.got, c.want)
		}
	}
	if savings, _ := system.Balance(ctx, "alice").Value(); owed() != usd(0) || savings.Ledger != usd(1000) {
		t.Errorf("Bob owes %s, Alice has %s", owed(), savings.Ledger)
	}
}

// Without its stored commands Fineract refuses a repeat: for its external id, or because the first one has paid the loan off.
func TestARepaymentThatIsRefusedAsARepeatIsDone(t *testing.T) {
	for _, cents := range []int64{200, 500} {
		lose := make(chan bool, 1)
		lose <- true
		close(lose)
		system, owed := lender(t, func(w http.ResponseWriter, r *http.Request, double http.Handler) {
			r.Header.Del("Idempotency-Key")
			double.ServeHTTP(w, r)
			if <-lose {
				panic(http.ErrAbortHandler)
			}
		})
		insist(t, func(ctx context.Context) ams.Outcome[ams.Receipt] {
			return system.Credit(ctx, ams.CreditRequest{Reference: "t:credit", Account: bobsLoan, Amount: usd(cents)})
		})
		if owed() != usd(500-cents) {
			t.Errorf("after %s Bob owes %s", usd(cents), owed())
		}
	}
}

func TestARepaymentThatWaitsForAnApprovalIsNotDone(t *testing.T) {
	system, _ := lender(t, func(w http.ResponseWriter, _ *http.Request, _ http.Handler) { fmt.Fprint(w, `{"commandId":7}`) })
	if got := system.Credit(t.Context(), ams.CreditRequest{Reference: "t:credit", Account: bobsLoan, Amount: usd(1)}); got.Kind() != ams.KindUnknown {
		t.Errorf("%v: %v", got.Kind(), got.Err())
	}
}

// insist repeats an operation until it is done.
func insist(t *testing.T, do func(context.Context) ams.Outcome[ams.Receipt]) {
	t.Helper()
	for try := 1; ; try++ {
		got := do(t.Context())
		if got.Kind() == ams.KindDone {
			return
		}
		if codeOf(got) != "" || try == 50 {
			t.Fatalf("try %d: %v", try, got.Err())
		}
	}
}

func TestRepaymentsAndTheirReversalsHappenOnceInAStorm(t *testing.T) {
	s, err := fineracttest.Make(fineractdouble.Options{Seed: 1, Conflicts: 0.1})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Server.Close()
	owed := usd(1_000_000)
	s.Double.OpenLoan(fineracttest.Tenant, "alice", "Bob", owed)
	s.Network().Storm(1, 0.5)
	for cents := int64(1); cents <= 60; cents++ {
		credit, want := ams.Reference(fmt.Sprint(cents, ":credit")), ams.StateBooked
		insist(t, func(ctx context.Context) ams.Outcome[ams.Receipt] {
			if status, _ := s.System().Status(ctx, credit).Value(); cents%2 == 0 && status.State == ams.StateBooked {
				return ams.Done(status.Receipt) // found in the books, and not sent again
			}
			return s.System().Credit(ctx, ams.CreditRequest{Reference: credit, Account: bobsLoan, Amount: usd(cents)})
		})
		if cents%3 == 0 {
			want = ams.StateReversed
			insist(t, func(ctx context.Context) ams.Outcome[ams.Receipt] {
				return s.System().Reverse(ctx, ams.ReverseRequest{Reference: credit + ":reverse", Original: credit})
			})
		} else {
			owed.Minor -= cents
		}
		s.Network().Arrive()
		status, _ := s.System().Status(t.Context(), credit).Value()
		if got := s.Double.Outstanding(fineracttest.Tenant, "alice"); got != owed || status.State != want {
			t.Fatalf("%s is %s, not %s; Bob owes %s, not %s", credit, status.State, want, got, owed)
		}
	}
}

func TestTheRepaymentOfALockedLoanWaits(t *testing.T) {
	var locked atomic.Bool
	locked.Store(true)
	system, owed := lender(t, func(w http.ResponseWriter, r *http.Request, double http.Handler) {
		if locked.Load() {
			http.Error(w, `{"httpStatusCode":"409","userMessageGlobalisationCode":"error.msg.loan.locked"}`, http.StatusConflict)
			return
		}
		double.ServeHTTP(w, r)
	})
	request := ams.CreditRequest{Reference: "t:credit", Account: bobsLoan, Amount: usd(200)}
	if got := system.Credit(t.Context(), request); got.Kind() != ams.KindNotSent || !errors.Is(got.Err(), amscall.ErrAccountLocked) {
		t.Errorf("%v, want it not sent because of the lock", got)
	}
	locked.Store(false)
	if err := system.Credit(t.Context(), request).Err(); err != nil || owed() != usd(300) {
		t.Errorf("after the lock Bob owes %s: %v", owed(), err)
	}
}
