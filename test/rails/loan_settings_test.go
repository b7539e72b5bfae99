//go:build integration || slow

package rails

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestARepaymentGetsTheDayOnWhichItWasPaid(t *testing.T) {
	for _, backdates := range []bool{true, false} {
		t.Run(fmt.Sprint(backdates), func(t *testing.T) {
			withLenderOf(t, setup{}, fmt.Sprint(", timeZone: Africa/Nairobi, backdateRepayments: ", backdates), func(l *lender) {
				day := func(n int) time.Time { return time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, n) }
				loan := l.approve("")
				l.fineract.SetBusinessDate("default", day(-5))
				l.pay(loan, accountParty("savings"), "98", "COMMITTED")
				l.fineract.SetBusinessDate("default", day(0))
				l.fineract.AddHoliday("default", day(-3))

				var want []string
				for i, c := range []struct{ paid, dated time.Time }{
					{day(-2).Add(-time.Hour), day(-2)}, // That day has begun in Nairobi.
					{day(-3), day(0)},                  // a holiday
					{day(-6), day(0)},                  // before the disbursement
					{day(2), day(0)},
				} {
					l.losesResponses.Store(i == 0)
					payee := fmt.Sprintf(`"account":%q,"paidAt":%q`, loan, c.paid.Format(time.RFC3339))
					l.await(l.accepted(l.report(fmt.Sprint("RCP", i), payee, "10")), "COMMITTED")
					if !backdates {
						c.dated = day(0)
					}
					want = append(want, c.dated.Format(time.DateOnly))
				}
				if got := l.fineract.RepaymentDates("default", strings.TrimPrefix(loan, "loan:")); !slices.Equal(got, want) {
					t.Errorf("the repayments are dated %v, want %v", got, want)
				}
				l.expect(loan, 60, -40)
				l.expectNoBreaks()
			})
		})
	}
}

const wholeDollars = `,"rules":{"payout":{"amounts":[{"currency":"USD","unit":"1"}]}}`

// withCents makes the net amount of a loan 98.40.
const withCents = `,"charges":[{"chargeId":1,"amount":1.6}]`

func TestTheCentsOfALoanGoToTheDeclaredAccount(t *testing.T) {
	withLenderOf(t, setup{can: wholeDollars, tenant: ", loanCentsAccounts: {USD: cents}"}, "", func(l *lender) {
		loan := l.approve(withCents)
		l.adapter.respond(rejected, rejected)
		l.await(l.pay(loan, walletParty, "98.40"), "ABORTED")
		l.expect(loan, 0, 0)
		l.expectAt("/v1/accounts/ACCOUNT_ID/cents/balance", `"available":"0.00"`)

		l.adapter.respond(done, none)
		id := l.pay(loan, walletParty, "98.40", "COMMITTED")
		l.expectAt("/v1/payments/"+id, `"amount":"0.40"`)
		l.expectAt("/v1/accounts/ACCOUNT_ID/cents/balance", `"available":"0.40"`)
		l.expect(loan, 100, 98)
		l.expectNoBreaks()

		// Only a loan's payout on that rail is rounded.
		l.pay(l.approve(withCents), accountParty("savings"), "98.40", "COMMITTED")
		l.pay("savings", walletParty, "1.50", "ABORTED", "must be a multiple of 1.00 USD")
		var sent []string
		orders, _ := l.adapter.seen()
		for _, o := range orders {
			sent = append(sent, o.Amount.Amount)
		}
		if want := []string{"98.00", "98.00"}; !slices.Equal(sent, want) {
			t.Errorf("the rail got %v, want %v", sent, want)
		}
	})
}

func TestALoanWithCentsIsNotDisbursedWithoutAnAccountForThem(t *testing.T) {
	withLenderOf(t, setup{can: wholeDollars}, "", func(l *lender) {
		l.beforeUndo.Store(new(func() { t.Error("the loan was disbursed") }))
		loan := l.approve(withCents)
		l.pay(loan, walletParty, "98.40", "ABORTED", "must be a multiple of 1.00 USD", "loanCentsAccounts")
		l.expect(loan, 0, 0)
		l.pay(l.approve(""), walletParty, "98", "COMMITTED")
		l.expectSends(1)
	})
}
