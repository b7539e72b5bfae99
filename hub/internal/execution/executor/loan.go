package executor

import (
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// nonWorkingDay is the result of an operation that waits for the next working day. Its place is healthy.
var nonWorkingDay = rail.Result{State: rail.NotSent, Reason: ams.ErrNonWorkingDay.Error()}

// repayByHand is the result of an operation that would undo the reversal of a repayment, which no account system can.
var repayByHand = rail.Result{
	State:  rail.Mismatch,
	Reason: "a repayment was reversed, and that cannot be undone. Post the repayment again in the account system, then decide done",
}

// reversalReason is the note that the books get with a reversal.
func (s systemPlace) reversalReason() string {
	if slices.ContainsFunc(s.payment.Operations, (*payment.Operation).ReversesPosting) {
		return "the money was taken back"
	}
	return "the payment failed"
}

// concernsRepayment reports whether a draw reverses a repayment or makes one. One transfer of all legs could do neither: it takes no
// money from a loan, and its entries cannot be reversed one by one.
func concernsRepayment(p *payment.Payment) bool {
	return p.Terms.Refund != nil && slices.ContainsFunc(p.Legs, func(l payment.Leg) bool { return amscall.IsLoan(&l) })
}

// repaymentOrigin returns the counterparty of a draw that moves money to or from a loan, or "". Reversing a repayment also reverses its
// entry on a clearing account. So every repayment of the same money, and the credit after each reversal, must use the same one.
func repaymentOrigin(p *payment.Payment) string {
	if concernsRepayment(p) || p.Leg(payment.PayerLeg).Role == payment.RoleByHand {
		return p.Terms.Origin
	}
	return ""
}

// disburses reports whether the debit of a leg on an account is the disbursement of a loan. A draw on a credit never is one.
func (s systemPlace) disburses(l *payment.Leg, account string) bool {
	t := s.payment.Terms
	_, isLoan := s.local(account).Loan()
	ordered := l.ID == payment.PayerLeg && len(t.Draws()) == 0 && t.Rules >= payment.ThirdRules
	return isLoan && ordered && s.system.Capabilities().Disburses
}

// whyNotOnLoan returns why an operation must not be sent to a loan, or "".
func (s systemPlace) whyNotOnLoan(o *payment.Operation) string {
	switch _, isLoan := s.local(o.Account).Loan(); {
	case !isLoan:
	case o.Kind == payment.Post && payment.LegOf(s.payment, o).Disbursement:
		return "the money is a loan's payout that has come back, and no repayment"
	case o.Kind == payment.Hold && !payment.LegOf(s.payment, o).Disbursement && s.system.Capabilities().Disburses:
		return "the account is a loan, which pays only its own disbursement"
	}
	return ""
}

// hasDisbursement reports whether the payer is a loan, by the journal or by a lookup that it does not have yet.
func hasDisbursement(p *payment.Payment, lookup *payment.Lookup) bool {
	return p.Leg(payment.PayerLeg).Disbursement || lookup.Legs[payment.PayerLeg].Disbursement
}
