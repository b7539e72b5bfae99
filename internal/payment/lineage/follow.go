package lineage

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// search finds the present holders of the money that a draw takes back.
type search struct {
	id       string
	policy   Policy
	holdings []payment.Holding
	// isShort is true if no account holds some of the money. atPosition is a correction that has given some back to a rail's position.
	isShort    bool
	atPosition string
	// busy is a payment that is moving some of the money now.
	busy string
	// released is the minor units that a flow has passed on from escrow. It is certain that no account of the lineage has them.
	released int64
}

// view leaves out what does not count against the search: an earlier attempt of its own, and what a flow has passed on. The credited
// account is charged for that, unless it is an escrow account, whose other money is that of other payments.
func (s *search) view(l *Lineage) *Lineage {
	return l.with(func(d Draw) bool {
		return d.Counts() && d.TransactionID != s.id && (d.Kind != Start || l.leavesEscrow(d))
	})
}

// follow takes the parts that the payment's own accounts no longer have from later holders. beyond is the part that exceeds what
// refunds have left. What is nowhere becomes a shortfall.
func (s *search) follow(l *Lineage, planned payment.Refund, beyond money.Amount) payment.Refund {
	var missing []money.Amount
	planned.FollowedParts = map[string]int64{}
	for i := range l.Payment.Legs {
		leg := &l.Payment.Legs[i]
		isCorrected := slices.ContainsFunc(l.reserved(), func(r payment.Refund) bool { return r.Corrects(leg.ID) })
		if leg.Side != payment.Credit || !isCorrected {
			continue
		}
		own := min(planned.Parts[leg.ID], l.Leg(leg.ID).Free.Minor)
		moved := planned.Parts[leg.ID] - own
		planned.Parts[leg.ID], planned.FollowedParts[leg.ID] = own, moved
		lacking := money.Amount{Minor: s.takePassedOn(l, leg, moved), Currency: leg.Amount.Currency}
		if lacking.Currency == beyond.Currency { // The money that has come back can pay for it too.
			beyond.Minor += lacking.Minor
			continue
		}
		missing = append(missing, lacking)
	}
	for _, back := range l.CameBack() {
		if beyond.IsPositive() && back.Payment.Leg(payment.PayeeLeg).Amount.Currency == beyond.Currency {
			beyond.Minor = s.take(back, beyond.Minor)
		}
	}
	planned.Followed = s.holdings
	for _, amount := range append(missing, beyond) {
		if amount.IsPositive() {
			s.isShort = s.isShort || amount.Minor > s.released
			s.released = max(s.released-amount.Minor, 0)
			planned.Followed = append(planned.Followed, payment.Shortfall(planned.Tenant, amount))
		}
	}
	return planned
}

// takePassedOn takes some minor units from the payments that have moved the money of a leg. It returns how many it has not found.
func (s *search) takePassedOn(l *Lineage, leg *payment.Leg, minor int64) (missing int64) {
	for _, d := range l.drawsOn(leg) {
		leavesHub := d.Kind == Refund || d.Kind == Reversal
		switch {
		case minor == 0, leavesHub:
		case d.Unresolved():
			s.busy = d.TransferID
		case d.Kind == Start:
			s.released += d.Parts[leg.ID]
		case d.Lineage != nil && d.Kind != Unbooking:
			minor = s.take(d.Lineage, minor)
		}
	}
	return minor
}

// take takes some minor units from those whom a payment has credited.
func (s *search) take(l *Lineage, minor int64) (missing int64) {
	if l.status.State != contract.Committed { // Its credit may still go to suspense.
		s.busy = l.ID()
		return minor
	}
	l = s.view(l)
	reversals := l.with(func(d Draw) bool { return d.Kind == Reversal }).reserved()
	for _, share := range payment.SharesBesidePayee(l.Payment, minor, reversals) {
		part := min(share.Minor, minor)
		minor -= part - s.takeLeg(l, l.Payment.Leg(share.Leg), part)
	}
	return s.takeLeg(l, l.Payment.Leg(payment.PayeeLeg), minor)
}

// takeLeg takes some minor units from the account of a credit, and then from those to which it was corrected.
func (s *search) takeLeg(l *Lineage, leg *payment.Leg, minor int64) (missing int64) {
	free := l.Leg(leg.ID).Free
	hasHolder := l.holds(leg) || leg.Debtor != "" && !l.wentBack
	if own := min(minor, free.Minor); own > 0 && hasHolder {
		holding := payment.HoldingOf(l.Payment, leg, own)
		if leg.Debtor != "" { // The money has paid that account's debt.
			debtor := leg.DebtorLeg()
			holding.Place, holding.Role, holding.Account = debtor.Place, debtor.Role, debtor.Account
		}
		holding.Posting = l.reversiblePosting(leg, own, s.policy)
		s.holdings = append(s.holdings, holding)
		minor -= own
	}
	if leg.Role == payment.RolePosition && free.IsPositive() {
		s.atPosition = l.ID()
	}
	return s.takePassedOn(l, leg, minor)
}

// CameBack lists the payments that have brought a deposit's money beside its own amount: the undoings of its reversals, the returns
// of its refunds, and its supplements.
func (l *Lineage) CameBack() []*Lineage {
	all := l.unreversed()
	for _, refund := range l.Next(Refund) {
		all = append(all, refund.Booked()...)
	}
	return append(all, l.Next(Supplement)...)
}

// takenBeside returns the minor units that a draw takes from [Lineage.CameBack], if it is a reversal.
func (l *Lineage) takenBeside(d Draw) (minor int64) {
	if d.Kind != Reversal || len(d.Followed) == 0 {
		return 0
	}
	var holders []string
	for _, back := range l.CameBack() {
		for _, holder := range back.Walk(Assignment, Correction, Undo, Recovery) {
			holders = append(holders, holder.ID())
		}
	}
	for _, h := range d.Followed {
		if slices.Contains(holders, h.Of.ID) && h.Amount.Currency == d.Amount.Currency {
			minor += h.Amount.Minor
		}
	}
	return minor
}
