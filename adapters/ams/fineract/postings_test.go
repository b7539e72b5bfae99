package fineract_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// expectPostings expects the postings of a day, each as "reference operation account cents", in any order.
func (f *fixture) expectPostings(day time.Time, want ...string) {
	f.Helper()
	var got []string
	must(f.T, ams.Postings(f.Context(), f.system, day, day.AddDate(0, 0, 1), func(p ams.Posting) error {
		got = append(got, fmt.Sprint(p.Reference, " ", p.Operation, " ", p.Account, " ", p.Amount.Minor))
		return nil
	}))
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		f.Errorf("the postings of %s are %q, expected %q", day.Format(time.DateOnly), got, want)
	}
}

// pay moves 3.00 from alice to bob in three steps.
func (f *fixture) pay(id string) {
	p := f.payment(id, "switch")
	held := p.do(p.leg("alice", -300))
	p.do(p.leg("bob", 300))
	p.do(p.next(ams.OperationBook, held))
}

// eachWay runs a test on each route, with and without the audit trail.
func eachWay(t *testing.T, test func(*fixture)) {
	for name, configure := range routes {
		t.Run(name, func(t *testing.T) { test(newFixture(t, configure)) })
		t.Run(name+" without the audit trail", func(t *testing.T) {
			f := newFixture(t, configure)
			f.intercept(func(_ http.ResponseWriter, r *http.Request) bool {
				if strings.HasSuffix(r.URL.Path, "/audits") {
					f.Inject(fineractdouble.FaultForbidden)
				}
				return false
			})
			test(f)
		})
	}
}

func TestAPostingIsKnownByItsReceiptNumber(t *testing.T) {
	eachWay(t, func(f *fixture) {
		f.pay("t")
		const deposit = "/savingsaccounts/2/transactions?command=deposit"
		post(f.T, f, deposit, `{"transactionAmount":1,"note":"credit rent:january","receiptNumber":"4711"}`)
		f.expectPostings(monday, "t:book book alice -300", "t:credit credit bob 300")

		f.Repost("green", "alice")
		post(f.T, f, deposit, `{"transactionAmount":3,"receiptNumber":"t:credit"}`)
		var sums [2]int64
		must(f.T, ams.Postings(f.Context(), f.system, monday, monday.AddDate(0, 0, 1), func(p ams.Posting) error {
			i := slices.Index([]ams.Operation{ams.OperationBook, ams.OperationCredit}, p.Operation)
			if i < 0 || !strings.HasPrefix(string(p.Reference), "t:") {
				return fmt.Errorf("unexpected posting %+v", p)
			}
			sums[i] += p.Amount.Minor
			return nil
		}))
		if sums != [2]int64{-300, 600} {
			f.Errorf("after a repost and a second deposit, the debits and credits are %v", sums)
		}
	})
}

func TestALongReferenceIsListed(t *testing.T) {
	eachWay(t, func(f *fixture) {
		id := strings.Repeat("t", 60)
		f.pay(id)
		f.expectPostings(monday, id+":book book alice -300", id+":credit credit bob 300")
	})
}

func TestPostingsAreListedWhileTheBusinessDateIsBehind(t *testing.T) {
	eachWay(t, func(f *fixture) {
		f.SetBusinessDate("green", monday)
		f.advance(48 * time.Hour)
		f.pay("t")
		f.expectPostings(monday.AddDate(0, 0, 2), "t:book book alice -300", "t:credit credit bob 300")
	})
}

func TestAPostingBelongsToTheDayOnWhichItWasMade(t *testing.T) {
	const lag = 40
	for _, configure := range routes {
		f := newFixture(t, configure)
		f.SetBusinessDate("green", monday)
		f.pay("first")
		f.advance(lag * 24 * time.Hour)
		f.pay("second")
		f.SetBusinessDate("green", time.Time{}) // it has caught up
		f.expectPostings(monday, "first:book book alice -300", "first:credit credit bob 300")
		f.expectPostings(monday.AddDate(0, 0, lag), "second:book book alice -300", "second:credit credit bob 300")
	}
}

func TestAPurgedAuditTrailHidesNoPosting(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	f.pay("purged")
	f.PurgeAudits("green")
	f.pay("kept")
	f.expectPostings(monday, "purged:book book alice -300", "purged:credit credit bob 300", "kept:book book alice -300",
		"kept:credit credit bob 300")
}

func TestTheAuditTrailIsReadWithoutItsFilterByDate(t *testing.T) {
	f := newFixture(t, func(*fineract.Options) {})
	f.intercept(func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Query().Has("makerDateTimeFrom") {
			w.WriteHeader(http.StatusInternalServerError)
		}
		return r.URL.Query().Has("makerDateTimeFrom")
	})
	f.pay("first")
	f.advance(24 * time.Hour)
	f.pay("second")
	f.expectPostings(monday.AddDate(0, 0, 1), "second:book book alice -300", "second:credit credit bob 300")
}

func TestLoansAndLedgerAccountsAreListed(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	f.OpenLoan("green", "7", "Bob", usd(500))
	p := f.payment("undone", "switch")
	p.do(p.leg(ams.LoanAccount("7"), 50))
	f.expectPostings(monday, "undone:credit credit loan:7 50")
	post(t, f, "/loans/1/transactions/2", `{"transactionAmount":0,"transactionDate":"2026-01-05","dateFormat":"yyyy-MM-dd"}`)
	p = f.payment("t", fineract.Internal)
	p.do(p.transfer(p.leg("alice", -125), p.leg(ams.LoanAccount("7"), 100), p.leg(feeIncome, 25)))
	f.expectPostings(monday, "t:transfer transfer alice -125", "t:transfer transfer loan:7 100", "t:transfer transfer gl:7 25")
}

func TestARepaymentOfAReleasedFlowIsReportedOnceAndUntilItIsUndone(t *testing.T) {
	f := newFixture(t, func(*fineract.Options) {})
	f.OpenLoan("green", "7", "Bob", usd(500))
	must(t, f.system.Credit(t.Context(), ams.CreditRequest{Reference: "t:credit", Account: ams.LoanAccount("7"), Amount: usd(50)}).Err())
	f.expectPostings(monday)
	before, _ := f.system.Status(t.Context(), "t:credit").Value()
	post(t, f, "/loans/1/transactions/2", `{"transactionAmount":0,"transactionDate":"2026-01-05","dateFormat":"yyyy-MM-dd"}`)
	if after, _ := f.system.Status(t.Context(), "t:credit").Value(); before.State != ams.StateBooked || after.State != ams.StateReversed {
		t.Errorf("the repayment is %s, and %s once it is undone", before.State, after.State)
	}
}

func (f *fixture) expectHolds(want ...ams.Reference) {
	f.Helper()
	holds, err := ams.FoundHolds(f.system.(ams.HoldLister).HeldBefore(f.Context(), f.clock().Add(time.Hour), 0))
	var got []ams.Reference
	for _, h := range holds {
		got = append(got, h.Reference)
	}
	slices.Sort(got)
	if err != nil || !slices.Equal(got, want) {
		f.Errorf("the holds are %v, expected %v: %v", got, want, err)
	}
}

func TestOpenHoldsAreFoundAmongEndedOnesAndOnALaggingDate(t *testing.T) {
	for name, configure := range routes {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, configure)
			f.SetBusinessDate("green", monday)
			f.advance(72 * time.Hour)
			f.pay("ended")
			p := f.payment("legs", "switch")
			held := p.do(p.leg("alice", -300))
			must(t, holdOf(t, f.system, "released-flow", 300).Err())
			f.expectHolds("legs:hold", "released-flow:hold")
			must(t, f.SetStanding("green", "alice", ams.StandingFrozen))
			expectRefusal(t, p.send(p.next(ams.OperationBook, held)), ams.CodeAccountFrozen)
			f.expectHolds("legs:hold", "released-flow:hold")
		})
	}
}

func TestAuditsDoNotGrowWithIdleAccounts(t *testing.T) {
	for name, configure := range routes {
		count := func(idle int) int {
			f := newFixture(t, configure)
			for i := range idle {
				f.open(fineractdouble.Account{ExternalID: fmt.Sprint("idle", i)})
			}
			f.pay("t")
			p := f.payment("open", "switch")
			p.do(p.leg("alice", -100))
			return len(f.during(func() {
				f.expectPostings(monday, "t:book book alice -300", "t:credit credit bob 300")
				f.expectHolds("open:hold")
			}))
		}
		if few, many := count(0), count(2000); few != many {
			t.Errorf("%s: %d requests, and %d beside 2,000 idle accounts", name, few, many)
		}
	}
}

func TestHoldsAreFoundWhereAccountsCannotBeSortedByThem(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	f.intercept(func(w http.ResponseWriter, r *http.Request) bool {
		sorted := strings.Contains(r.URL.Query().Get("orderBy"), "hold")
		if sorted {
			w.WriteHeader(http.StatusBadRequest)
		}
		return sorted
	})
	f.pay("t")
	p := f.payment("open", "switch")
	p.do(p.leg("bob", -100))
	f.expectHolds("open:hold")
}
