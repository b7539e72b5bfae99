package fineract_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// opener opens an account with a flat withdrawal charge, at the simulator or at a real Fineract.
type opener func(t *testing.T, configure func(*fineract.Options), cents int64, product fineractdouble.Product) (ams.System, ams.Account)

func openSimulated(t *testing.T, configure func(*fineract.Options), cents int64, product fineractdouble.Product) (ams.System, ams.Account) {
	f := newFixture(t, configure)
	f.open(fineractdouble.Account{ExternalID: "carol", Opening: usd(cents), Product: product})
	return f.system, "carol"
}

func nthPayment(t *testing.T, system ams.System, account ams.Account, n int, counterparty string) *payment {
	return &payment{T: t, system: system, id: fmt.Sprint(account, n), counterparty: counterparty, since: monday}
}

func TestOnlyWhatWillBeChargedIsHeld(t *testing.T) { holdWhatIsCharged(t, openSimulated) }

func holdWhatIsCharged(t *testing.T, open opener) {
	cases := []struct {
		name, route    string
		tiedTo         int64
		free           int
		counterparties string
		fees           []int64
	}{
		{"tied to a payment type", "savings API", interbank, 0, "switch other", []int64{100, 0}},
		{"tied to the type of interoperation", "interoperation API", 1, 0, "switch", []int64{100}},
		{"two free", "savings API", 0, 2, "switch other switch", []int64{0, 0, 100}},
		{"one free by interoperation", "interoperation API", 0, 1, "switch switch", []int64{0, 100}},
		{"tied and one free", "savings API", interbank, 1, "other switch switch other", []int64{0, 0, 100, 0}},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			balance := int64(1000*len(c.fees) + 100) // the last payment empties the account
			system, account := open(t, routes[c.route], balance,
				fineractdouble.Product{FlatFee: 100, FeePaymentType: c.tiedTo, FreeWithdrawals: c.free})
			for n, counterparty := range strings.Fields(c.counterparties) {
				p := nthPayment(t, system, account, n, counterparty)
				held := p.do(p.leg(account, -1000))
				expectBalanceOf(t, system, account, balance, 1000+c.fees[n])
				p.do(p.next(ams.OperationBook, held))
				balance -= 1000 + c.fees[n]
				expectBalanceOf(t, system, account, balance, 0)
			}
		})
	}
}

func TestAFreeWithdrawalIsNotPromisedTwice(t *testing.T) { competeForAFreeWithdrawal(t, openSimulated) }

func competeForAFreeWithdrawal(t *testing.T, open opener) {
	cases := []struct {
		name, route   string
		opening, left int64
		second        ams.Code
	}{
		{"the charge is covered", "savings API", 2200, 100, ""},
		{"the charge is not covered", "savings API", 2000, 1000, ams.CodeInsufficientFunds},
		{"the charge is not covered by interoperation", "interoperation API", 2000, 1000, ams.CodeInsufficientFunds},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			system, account := open(t, routes[c.route], c.opening, fineractdouble.Product{FlatFee: 100, FreeWithdrawals: 1})
			p, q := nthPayment(t, system, account, 1, "switch"), nthPayment(t, system, account, 2, "switch")
			first, second := p.leg(account, -1000), q.leg(account, -1000)
			p.do(first)
			if later := q.leg(account, -1000); later.Quoted != usd(100) {
				t.Errorf("beside an open hold, the fee is %s", later.Quoted)
			}
			if outcome := q.send(second); codeOf(outcome) != c.second {
				t.Fatalf("the second hold: %s", outcome)
			}
			p.do(p.next(ams.OperationBook, first))
			if c.second == "" {
				q.do(q.next(ams.OperationBook, second))
			}
			expectBalanceOf(t, system, account, c.left, 0)
		})
	}
}

func TestFreeWithdrawalsRestartWithTheMonth(t *testing.T) {
	f := newFixture(t, withPaymentTypes)
	f.open(fineractdouble.Account{ExternalID: "carol", Opening: usd(2000), Product: fineractdouble.Product{FlatFee: 100, FreeWithdrawals: 1}})
	for _, id := range []string{"january-5", "february-1"} {
		p := f.payment(id, "switch")
		p.do(p.next(ams.OperationBook, p.do(p.leg("carol", -1000))))
		f.advance(27 * 24 * time.Hour)
	}
	f.expect("carol", 0, 0)
}

func TestAChargeThatTheUserMayNotReadIsQuoted(t *testing.T) {
	for _, path := range []string{"/charges/", "/paymenttypes"} {
		f := newFixture(t, withPaymentTypes)
		f.open(fineractdouble.Account{ExternalID: "carol", Product: fineractdouble.Product{FlatFee: 100, FeePaymentType: internal}})
		f.intercept(func(w http.ResponseWriter, r *http.Request) bool {
			denied := strings.Contains(r.URL.Path, path)
			if denied {
				w.WriteHeader(http.StatusForbidden)
			}
			return denied
		})
		if fee := f.payment("t", "switch").leg("carol", -1000).Quoted; fee != usd(100) {
			t.Errorf("without %s the fee is %s", path, fee)
		}
	}
}
