//go:build integration || slow

package rails

import (
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/testkit"
)

// disbursed returns a loan whose borrower owes 100.00.
func (l *lender) disbursed() string {
	loan := l.approve("")
	l.pay(loan, accountParty("savings"), "98", "COMMITTED")
	return loan
}

func TestAWholeRepaymentComesBackByReversingItsPosting(t *testing.T) {
	withLender(t, func(l *lender) {
		first, second := l.disbursed(), l.disbursed()
		closing := l.deposit(first, "100")
		l.losesResponses.Store(true)
		l.reverseDeposit(closing, "BACK-1", "100")
		l.expect(first, 100, 0)
		l.losesResponses.Store(false)
		l.expectMoney(closing, "")

		// Each step reverses the posting that the one before it has made.
		repayment := l.deposit(first, "30")
		correction := l.approved(repayment, "correct", `,"account":"`+second+`"`)
		l.expectOwed(first, 100)
		l.expectOwed(second, 70)
		l.approved(correction, "correct", `,"to":"source"`)
		l.expectOwed(first, 70)
		l.expectOwed(second, 100)
		l.approved(repayment, "correct", `,"account":"`+second+`"`)
		l.expectOwed(first, 100)
		l.reverseDeposit(repayment, "BACK-2", "30")
		l.expectOwed(second, 100)
		l.expectMoney(repayment, "")
	})
}

func TestAnAssignmentToTheWrongLoanGoesBackToSuspense(t *testing.T) {
	withLender(t, func(l *lender) {
		wrong, right := l.disbursed(), l.disbursed()
		id := l.deposit("typo", "30")
		l.onPayment(id, "assign", `,"account":"`+wrong+`"`)
		l.expectOwed(wrong, 70)
		time.Sleep(time.Second)
		l.onPayment(l.whereabouts(id).Linked[0].TransactionID, "refund", "")
		l.expectOwed(wrong, 100)
		l.expectAt("/api/v1/suspense", id, `"remaining":{"amount":"30.00"`)
		l.onPayment(id, "assign", `,"account":"`+right+`"`)
		l.expectOwed(right, 70)
		l.expectAt("/api/v1/suspense", `"items":[]`)
	})
}

func (l *lender) expectOwed(loan string, dollars int64) {
	l.t.Helper()
	number, _ := ams.Account(loan).Loan()
	testkit.Succeeds(l.t, "the loan", func() error {
		if owed := l.fineract.Outstanding("default", number); owed.Minor != 100*dollars {
			return fmt.Errorf("%s owes %s, want %d dollars", loan, owed, dollars)
		}
		return nil
	})
}

func TestAPartOfARepaymentComesBackByHand(t *testing.T) {
	withLender(t, func(l *lender) {
		wrong, right := l.disbursed(), l.disbursed()
		repayment := l.deposit(wrong, "40")
		l.expectRejected(repayment, "correct", `,"account":"`+right+`","amount":"30"`, "cannot succeed")
		correction := l.approved(repayment, "correct", `,"account":"`+right+`","amount":"30","byHand":true`)
		l.expectOwed(right, 70)
		l.expectMoney(repayment, wrong+" has 10.00, "+right+" has 30.00")
		l.approved(repayment, "correct", `,"account":"savings","byHand":true`)

		l.reverseDeposit(repayment, "BACK-1", "20")
		l.expectMoney(repayment, right+" has 10.00, savings has 10.00, "+right+" owes 20.00")
		linked := l.whereabouts(correction).Linked
		reversal := linked[len(linked)-1].TransactionID
		l.expectRejected(reversal, "recover", `,"account":"savings","byHand":true`, "only a loan")
		recovery := l.approved(reversal, "recover", `,"account":"`+right+`","byHand":true`)
		l.expectAt("/api/v1/receivables", `"items":[]`)
		l.expectJournal(map[string]int{"rail:acme": 20, "receivables": 0})

		l.approved(recovery, "correct", `,"to":"source"`)
		time.Sleep(time.Minute)
		l.expectAt("/api/v1/receivables", `"owed":{"amount":"20.00"`)
	})
}
