//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"testing"
	"time"
)

const internalPaymentType = 3

// expectAgreement requires that the rail's clearing account and the day's journal have what the rail holds, and a clean reconciliation.
func (l *lender) expectAgreement(dollars int) {
	l.t.Helper()
	l.expectJournal(map[string]int{"rail:acme": dollars})
	acme, internal := l.fineract.LedgerBalance("default", acmePaymentType), l.fineract.LedgerBalance("default", internalPaymentType)
	if acme != int64(-100*dollars) || internal != 0 {
		l.t.Errorf("the clearing accounts have paid out %d and %d cents, want %d dollars in the rail's", acme, internal, dollars)
	}
}

func TestTheBooksAgreeWhileARepaymentMovesBetweenLoans(t *testing.T) {
	withLender(t, func(l *lender) {
		first, second := l.disbursed(), l.disbursed()
		repayment, later := l.deposit(first, "30"), l.deposit(first, "5")
		correction := l.approved(repayment, "correct", `,"account":"`+second+`"`)
		l.expectAgreement(35)
		l.reverseDeposit(later, "BACK-1", "5") // Fineract has replayed it under a new id.
		l.expectOwed(first, 100)
		l.approved(l.approved(correction, "correct", `,"account":"savings"`), "correct", `,"account":"`+first+`"`)
		l.expectAgreement(30)
		l.reverseDeposit(repayment, "BACK-2", "30")
		l.expectOwed(first, 100)
		l.expectAgreement(0)

		typo := l.deposit("typo", "20")
		l.onPayment(typo, "assign", `,"account":"`+first+`"`)
		l.expectOwed(first, 80)
		time.Sleep(time.Second)
		l.onPayment(l.whereabouts(typo).Linked[0].TransactionID, "refund", "")
		l.expectAgreement(20)
		l.onPayment(typo, "assign", `,"account":"`+second+`"`)
		l.expectOwed(second, 80)
		time.Sleep(time.Second)
		l.reverseDeposit(typo, "BACK-3", "20")
		l.expectOwed(second, 100)
		l.expectAgreement(0)
	})
}

func TestAReversalByStaffIsNotTakenForTheHubsOwn(t *testing.T) {
	withLender(t, func(l *lender) {
		wrong, right := l.disbursed(), l.disbursed()
		repayment := l.deposit(wrong, "30")
		const adjustment = `{"transactionAmount":25,"dateFormat":"yyyy-MM-dd","transactionDate":%q}`
		l.staff("/loans/1/transactions/"+l.lastTransaction(1), fmt.Sprintf(adjustment, time.Now().Format(time.DateOnly)))
		l.Ask(http.MethodPost, "/api/v1/actions/"+l.awaitsApprover(repayment, "correct", `,"account":"`+right+`"`)+"/approve",
			`{"reason":"checked"}`, asJSON, "X-Operator: grace")
		l.expectAt("/api/v1/transfers?state=ABORTED", "the repayment was reversed before")
		l.expectOwed(wrong, 75)
		l.expectOwed(right, 100)
	})
}

func TestTheReversedRepaymentOfALoanThatIsWrittenOffIsAReceivable(t *testing.T) {
	withLender(t, func(l *lender) {
		loan := l.disbursed()
		repayment := l.deposit(loan, "30")
		l.staff("/loans/1/transactions?command=writeoff", "{}")
		l.reverseDeposit(repayment, "BACK-1", "30")
		l.expectMoney(repayment, loan+" owes 30.00")
		l.expectJournal(map[string]int{"rail:acme": 0, "receivables": 30})
	})
}
