package lineage

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Request is a draw that is not reserved yet. Reversals and unbookings have plans of their own.
type Request struct {
	Kind Kind
	// ID is the one that the caller knows, and TransferID is that of a refund's payment. A preview needs neither.
	ID, TransferID string
	// Leg is empty for a refund, unless that takes the money of a later holder: the leg Leg of the payment Holder.
	Leg, Holder string
	Amount      money.Amount
	// Fees makes a refund return the payment's fees too.
	Fees bool
	// To is the account that a correction credits. Owed makes its debit a receivable.
	To   string
	Owed bool
	// MayCancel allows [payment.Refund.Cancels], and an undo that is owed or that undoes what was. Only an operator's request has it.
	MayCancel bool
	// Due makes a correction one that cannot fail.
	Due bool
	// Moved is what [Lineage.Moved] was when the amount of a supplement was found.
	Moved money.Amount
	// From is the money of another payment that pays a recovery, if any does.
	From []payment.Holding
}

// Policy has the facts that bear on a plan, and that no journal of the lineage has.
type Policy struct {
	// KeeperOfFees is another tenant that has a fee of the payment, and does not let others return it.
	KeeperOfFees string
	// RailIsGone is true if the payer's rail is no longer configured.
	RailIsGone bool
	// Unbooked is what the rail has reported as reversed, in minor units, without a booking. The payer has that money already.
	Unbooked int64
	// Overpaid is set for the return of a refund. It is the [Lineage.Shortfall] of the refunded payment, which its payer has already.
	Overpaid int64
	// IsLoan reports whether a leg is at a loan. It may be nil if the plan will not be reserved.
	IsLoan func(*payment.Leg) bool
}

func reject(code contract.Code, format string, args ...any) *payment.Rejection {
	return &payment.Rejection{Code: code, Reason: fmt.Sprintf(format, args...)}
}

// Plan returns the reservation of a request, or why it does not fit. An earlier reservation with the request's id does not count.
func (l *Lineage) Plan(r Request, policy Policy) (payment.Refund, *payment.Rejection) {
	rejected := l.rejectedRefunds(r.ID)
	l = l.Without(r.ID)
	wanted := payment.Refund{
		TransactionID: r.ID, TransferID: cmp.Or(r.TransferID, r.ID), Tenant: l.Payment.Leg(payment.PayeeLeg).Tenant,
		Amount: r.Amount, Fees: r.Fees,
	}
	switch {
	case r.Kind == Refund:
		if rejection := l.checkRefund(r, policy); rejection != nil {
			return wanted, rejection
		}
		if r.Holder != "" {
			return l.planFromHolder(r, wanted, policy)
		}
		return l.planRefund(wanted, policy, rejected...)
	case r.Kind == Supplement:
		return l.planSupplement(r, wanted)
	case r.Kind == Assignment && l.mayReserveAsRefund(r):
		return l.planRefund(wanted, policy)
	}
	wanted.Leg, wanted.Owed, wanted.Due, wanted.ByFlow, wanted.Followed = r.Leg, r.Owed, r.Due, r.Kind == Start, r.From
	// Money that goes back to the account that it was taken from belongs to the earlier payment again.
	if l.goesBack(r) {
		wanted.Undoes, wanted.ToSuspense = true, l.Payment.Leg(payment.PayerLeg).Role == payment.RoleSuspense
	}
	planned, rejection := l.planLeg(wanted, policy)
	if rejection == nil && planned.Undoes && l.cancelsDebt(r) {
		planned.Cancels, planned.Parts[payment.PayerLeg] = true, r.Amount.Minor
	}
	return planned, rejection
}

// goesBack reports whether a request gives the money of an assignment or a correction to the account that has paid it, or owes it.
func (l *Lineage) goesBack(r Request) bool {
	terms, source := l.Payment.Terms, l.Payment.Leg(payment.PayerLeg)
	if !terms.PassesOn() || r.To != source.PartyAccount() {
		return false
	}
	if source.Debtor != "" && terms.Refund.Owed {
		return r.MayCancel && r.Leg == payment.PayeeLeg
	}
	wasHeld := !source.InJournal() || source.Role == payment.RoleByHand
	return wasHeld && (!r.Owed || r.MayCancel)
}

// mayReserveAsRefund reports whether a refund of an assignment's amount would draw on its leg alone. A larger one takes fees and splits.
func (l *Lineage) mayReserveAsRefund(r Request) bool {
	isWithinLeg := r.Leg == payment.PayeeLeg && r.Amount.Minor <= l.Payment.Leg(r.Leg).Amount.Minor
	return isWithinLeg && payment.Refundable(l.Payment) == nil
}

// cancelsDebt reports whether an undo finds the debt of its correction still open. A credit would give the debtor money that it has
// never paid, and the hub collects nothing from a loan.
func (l *Lineage) cancelsDebt(r Request) bool {
	owed := l.Payment.Leg(payment.PayerLeg)
	return owed.IsReceivable() && !r.Owed && l.Leg(owed.ID).Free.Minor >= r.Amount.Minor
}

// Most returns the largest amount for which [Lineage.Plan] accepts a request. It is zero if there is none.
func (l *Lineage) Most(r Request, policy Policy) money.Amount {
	full := payment.RefundableAmount(l.Payment, r.Fees)
	r.Amount, _ = money.Parse(full.Value, full.Currency) // The payment has started with it.
	if h, isHolder := l.holder(r.Holder, r.Leg); isHolder {
		r.Amount.Minor = max(r.Amount.Minor, h.Credit.Amount.Minor) // A supplement may exceed its payment.
	}
	if r.Kind != Refund {
		r.Amount = l.Leg(r.Leg).Free
	}
	if _, rejection := l.Plan(r, policy); rejection == nil {
		return r.Amount
	}
	// Splits and exchanges round, so the limit is found by bisection and not by a second formula.
	r.Amount.Minor = int64(sort.Search(int(r.Amount.Minor), func(minor int) bool {
		larger := r
		larger.Amount.Minor = int64(minor) + 1
		_, rejection := l.Plan(larger, policy)
		return rejection != nil && rejection.Code == contract.CodeLimitExceeded
	}))
	if _, rejection := l.Plan(r, policy); rejection != nil {
		r.Amount.Minor = 0
	}
	return r.Amount
}

func (l *Lineage) checkRefund(r Request, policy Policy) *payment.Rejection {
	if rejection := cmp.Or(payment.Refundable(l.Payment), l.Unrefundable(policy)); rejection != nil {
		return rejection
	}
	repeats := append(payment.WithoutCorrections(l.reserved()), payment.Refund{Amount: money.Amount{Minor: r.Amount.Minor + policy.Overpaid}})
	if policy.Overpaid > 0 && payment.Exceeds(l.Payment, repeats) {
		return reject(contract.CodeLimitExceeded, "the rail has reversed the refunded payment, so its payer has that money already")
	}
	hasOverpaid := l.Shortfall() > 0 || slices.ContainsFunc(l.Draws, Draw.isUncovered)
	if hasOverpaid && r.Amount.Minor > l.unrefunded() { // Money that an account still holds belongs to that receivable.
		return reject(contract.CodeLimitExceeded, "with the rail's reversal or a late refund, the payer would get back more than it has paid")
	}
	if r.Fees && policy.KeeperOfFees != "" {
		return reject(contract.CodeNotReversible,
			"tenant %s has charged a fee, and has not set fees.refundable: refund without returnFees", policy.KeeperOfFees)
	}
	return nil
}

// Unrefundable returns why no money of the payment can go to its payer; nil if some can.
func (l *Lineage) Unrefundable(policy Policy) *payment.Rejection {
	const code = contract.CodeNotReversible
	switch p := l.Payment; {
	case payment.IsUndeliveredReturn(p):
		return reject(code, "the payment is a returned payout, which its payer may pay again: assign it to the payer, and make a new payout")
	case p.Terms.Kind == payment.KindCorrection:
		return reject(code, "the payment is a correction, so only an operator can refund its money")
	case p.Terms.IsRelink():
		return reject(code, "the payment has moved a return between two payments: assign or correct its money")
	case policy.RailIsGone:
		return reject(code, "the money came over the rail %s, which is no longer configured: add it again, or make a new payout",
			p.Leg(payment.PayerLeg).Rail)
	}
	for _, settlement := range l.SettledForDebtor() {
		if payment.IsWriteOff(settlement) {
			return reject(code, "its payer has not paid all of it: an operator must first undo the write-off %s", settlement.Terms.TransactionID)
		}
	}
	return nil
}

// rejectedRefunds lists the refunds that do not count against a request with an id, and that their rail may pay all the same.
func (l *Lineage) rejectedRefunds(id string) (all []payment.Refund) {
	for _, d := range l.Select(Draw.goesOverRail) {
		isSetAside := !d.Counts() || d.TransactionID == id
		if isSetAside && d.Kind == Refund && d.Status.State == contract.Aborted {
			all = append(all, d.Refund)
		}
	}
	return all
}

func (l *Lineage) planRefund(wanted payment.Refund, policy Policy, mayBePaid ...payment.Refund) (payment.Refund, *payment.Rejection) {
	planned, rejection := payment.PlanRefund(l.Payment, wanted, l.reserved())
	if rejection != nil {
		return planned, rejection
	}
	// If both fit, the roundings of the two must not take more from a split than it has got.
	if len(mayBePaid) > 0 {
		if beside, rejection := payment.PlanRefund(l.Payment, wanted, append(l.reserved(), mayBePaid...)); rejection == nil {
			planned = beside
		}
	}
	if planned.ToSuspense { // Any other refund may still fail at its payee, and a reversed posting cannot be restored.
		planned.Postings = l.postings(planned, policy)
	}
	return planned, l.CheckUnbooked(policy, planned)
}

func (l *Lineage) planLeg(wanted payment.Refund, policy Policy) (payment.Refund, *payment.Rejection) {
	planned, rejection := payment.PlanCorrection(l.Payment, wanted, l.reserved())
	leg := l.Payment.Leg(wanted.Leg)
	if rejection != nil {
		return planned, rejection
	}
	if leg.IsReceivable() {
		return l.withOwnHoldings(planned)
	}
	if payment.IsSoldForPayout(l.Payment, leg) {
		return planned, l.checkExchange(leg, planned.Amount)
	}
	planned.Postings = l.postings(planned, policy)
	if !l.Payment.Leg(payment.PayerLeg).OnRail() { // The return of a payout takes nothing from its fees and splits.
		return planned, nil
	}
	return planned, l.CheckUnbooked(policy, planned)
}

// withOwnHoldings adds to a recovery what it takes from the credits of the receivable's own payment. A journal has one reservation for
// each draw.
func (l *Lineage) withOwnHoldings(planned payment.Refund) (payment.Refund, *payment.Rejection) {
	for _, h := range planned.Followed {
		if h.Of != planned.Of {
			continue
		}
		if _, rejection := payment.PlanCorrection(l.Payment, h.Draw(planned.Tenant, planned.TransactionID), l.reserved()); rejection != nil {
			return planned, rejection
		}
		planned.Parts[h.Leg] += h.Amount.Minor
	}
	return planned, nil
}

// CheckUnbooked rejects the payment's draws, together with any further ones, if they leave too little for the unbooked reversals.
func (l *Lineage) CheckUnbooked(policy Policy, further ...payment.Refund) *payment.Rejection {
	all := append(slices.Concat(l.reserved(), further), payment.Refund{Amount: money.Amount{Minor: policy.Unbooked}})
	if policy.Unbooked == 0 || !payment.Exceeds(l.Payment, all) {
		return nil
	}
	return reject(contract.CodeLimitExceeded, "the rail has reported a reversal of the payment, which is not booked yet "+
		"and needs that money. An operator must book it, or dismiss its exception")
}

// checkExchange limits the corrections of a payout's position account to what has come back without being changed back. Data format 5
// booked every return in the payout's currency.
func (l *Lineage) checkExchange(sold *payment.Leg, wanted money.Amount) *payment.Rejection {
	var credits []*payment.Payment
	for _, booking := range l.Booked() {
		credits = append(credits, booking.Payment)
	}
	owed := payment.OwedOfExchange(l.Payment, credits)
	if taken := sold.Amount.Minor - l.Leg(sold.ID).Free.Minor; taken+wanted.Minor <= owed.Minor {
		return nil
	}
	return reject(contract.CodeLimitExceeded,
		"corrections can take only %s from the exchange, for what has come back in the other currency", owed)
}

// postings returns the postings that a planned draw reverses, by leg: those of the repayments that it takes whole.
func (l *Lineage) postings(planned payment.Refund, policy Policy) map[string]string {
	postings := map[string]string{}
	for id, minor := range planned.Parts {
		if posting := l.reversiblePosting(l.Payment.Leg(id), minor, policy); posting != "" {
			postings[id] = posting
		}
	}
	return postings
}

// reversiblePosting returns the posting that a draw of some minor units reverses, or "" if the draw must debit the leg's account.
//
// A posting is reversed once. If an earlier draw has taken the money and was undone, the loan has it by the posting of that undoing.
func (l *Lineage) reversiblePosting(leg *payment.Leg, minor int64, policy Policy) string {
	isRepayment := leg.Side == payment.Credit && policy.IsLoan != nil && policy.IsLoan(leg)
	if !isRepayment || minor != leg.Amount.Minor {
		return ""
	}
	var latest Draw
	for _, d := range l.drawsOn(leg) {
		if d.Lineage == nil {
			return ""
		}
		if d.isCancelled() {
			continue
		}
		if latest.Lineage == nil || d.Lineage.Payment.History.AcceptedAt >= latest.Lineage.Payment.History.AcceptedAt {
			latest = d
		}
	}
	if latest.Lineage == nil {
		return payment.PostingOf(l.Payment, leg)
	}
	for _, undo := range latest.Undoings() {
		credit := undo.Lineage.Payment.Leg(payment.PayeeLeg)
		if undo.isFinal() && credit.Account == leg.Account && credit.Amount == leg.Amount {
			return payment.PostingOf(undo.Lineage.Payment, credit)
		}
	}
	return ""
}

// drawsOn lists the draws that count against a leg.
func (l *Lineage) drawsOn(leg *payment.Leg) []Draw {
	return l.Select(func(d Draw) bool { return d.Counts() && d.Parts[leg.ID] > 0 })
}
