package rails

import (
	"testing"
	"time"
)

// disbursed returns a loan whose borrower owes 100.00.
func (l *lender) disbursed() string {
	loan := l.approve("")
	l.pay(loan, accountParty("savings"), "98", "COMMITTED")
	return loan
}

func TestARepaymentComesBackByHand(t *testing.T) {
	withLender(t, func(l *lender) {
		wrong, right := l.disbursed(), l.disbursed()
		repayment := l.deposit(wrong, "30")
		l.expectRejected(repayment, "correct", `,"account":"`+right+`"`, "cannot succeed")
		correction := l.approved(repayment, "correct", `,"account":"`+right+`","byHand":true`)
		l.expect(right, 70, -30)
		l.expectMoney(repayment, right+" has 30.00")

		l.reverseDeposit(repayment, "BACK-1", "30")
		l.expectMoney(repayment, right+" owes 30.00")
		linked := l.whereabouts(correction).Linked
		reversal := linked[len(linked)-1].TransactionID
		l.expectRejected(reversal, "recover", `,"account":"savings","byHand":true`, "only a loan")
		recovery := l.approved(reversal, "recover", `,"account":"`+right+`","byHand":true`)
		l.expectAt("/api/v1/receivables", `"items":[]`)
		l.expectJournal(map[string]int{"rail:acme": 0, "receivables": 0})

		l.approved(recovery, "correct", `,"to":"source"`)
		time.Sleep(time.Minute)
		l.expectAt("/api/v1/receivables", `"owed":{"amount":"30.00"`)
	})
}
