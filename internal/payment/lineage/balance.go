package lineage

import (
	"maps"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Balance is what is left of one leg. For example, a credit of 100 with a paid refund of 30 and a pending one of 20 has 70 held and 50
// free.
type Balance struct {
	// Held is what a credit still has in its account, or what a receivable is still owed.
	Held money.Amount
	// Free is what a new draw can take.
	Free money.Amount
}

// Leg returns the balance of one of the payment's legs.
func (l *Lineage) Leg(id string) Balance {
	leg := payment.Credited(l.Payment, l.Payment.Leg(id))
	var debited []payment.Refund
	for _, d := range l.Draws {
		if d.Counts() && d.hasDebited(leg) {
			debited = append(debited, d.net(l.Payment, Draw.isCommitted))
		}
	}
	return Balance{Held: payment.Left(leg, debited), Free: payment.Left(leg, l.reserved())}
}

// reserved returns what the draws have taken, or may still take.
func (l *Lineage) reserved() []payment.Refund {
	var all []payment.Refund
	var released int64
	for _, d := range l.Select(Draw.Counts) {
		r := d.net(l.Payment, Draw.isFinal)
		// What a reversal has lacked because of an unconfirmed refund can pay that debt. The rail may never say more, and if it pays
		// the refund late, that waits for an operator.
		if d.Kind == Refund && d.Stage == Unconfirmed && r.Parts[payment.PayeeLeg] > 0 {
			part := min(l.Shortfall()-released, r.Parts[payment.PayeeLeg])
			r.Parts = maps.Clone(r.Parts)
			r.Parts[payment.PayeeLeg] -= part
			released += part
		}
		all = append(all, r)
	}
	return all
}

// Takers lists the ids of the payments that have taken some of a leg, or may still take it.
func (l *Lineage) Takers(leg string) (ids []string) {
	for _, r := range l.reserved() {
		if r.Parts[leg] > 0 {
			ids = append(ids, r.TransferID)
		}
	}
	return ids
}

// Taken returns the minor units that a draw takes from a leg, before any undoing.
func (l *Lineage) Taken(d Draw, leg string) int64 {
	return d.net(l.Payment, func(Draw) bool { return false }).Parts[leg]
}

// Refunded returns the sum of the COMMITTED refunds, or the zero value. Assignments and a rail's reversals are no refunds.
func (l *Lineage) Refunded() (sum money.Amount) {
	for _, d := range l.Select(Draw.isCommitted) {
		if d.Leg == "" && d.Lineage.Payment.Terms.KindOrDefault() == payment.KindRefund {
			sum = money.Amount{Minor: sum.Minor + d.Amount.Minor, Currency: d.Amount.Currency}
		}
	}
	return sum
}

// Changes counts the payments that have changed the balances. It never falls.
func (l *Lineage) Changes() (count int32) {
	for _, d := range l.Select(Draw.isCommitted) {
		count++
		for _, undo := range d.Undoings() {
			if undo.isCommitted() {
				count++
			}
		}
	}
	for _, booking := range l.Returns { // These change what [Lineage.Shown] has of a payout's returns.
		for _, move := range booking.Moves()[1:] {
			if move.stands() && ToPosition(move.Payment) != 0 {
				count++
			}
		}
	}
	return count
}

// stands reports whether the payment's postings are in the books. They stay there while a place contradicts the payment.
func (l *Lineage) stands() bool {
	return l.status.State == contract.Committed || l.Payment.Contradiction() != nil
}

// InSuspense lists the credits by which a payment has put money into suspense.
func InSuspense(p *payment.Payment) []*payment.Leg {
	return standingLegs(p, func(l *payment.Leg) bool { return l.Role == payment.RoleSuspense && l.Side == payment.Credit })
}

// Receivables lists the debits of a payment that have become receivables.
func Receivables(p *payment.Payment) []*payment.Leg {
	return standingLegs(p, (*payment.Leg).IsReceivable)
}

func standingLegs(p *payment.Payment, matches func(*payment.Leg) bool) (legs []*payment.Leg) {
	for i := range p.Legs {
		if l := &p.Legs[i]; matches(l) && alone(p).stands() {
			legs = append(legs, l)
		}
	}
	return legs
}

// Cleared returns the minor units of its original's suspense, escrow or receivable that a payment certainly settles, unless it is
// undone. A store adds them up to skip the payments that have nothing open, so a draw on several payments counts for none.
func Cleared(p *payment.Payment) int64 {
	if payment.IsUncovered(p) && p.Leg(payment.PayerLeg).Escrow {
		return 0
	}
	if p.Terms.LeavesEscrow() && alone(p).stands() {
		return p.Leg(payment.PayerLeg).Amount.Minor
	}
	r := p.Terms.Refund
	if r == nil || len(r.Followed) > 0 || hasOtherPayer(p) || !alone(p).stands() {
		return 0
	}
	if p.Terms.Kind == payment.KindRecovery {
		return r.Amount.Minor
	}
	if debit := p.Leg(payment.PayerLeg); debit.Role == payment.RoleSuspense || debit.Escrow {
		return debit.Amount.Minor
	}
	return 0
}

// SettledForDebtor lists the write-offs of a payment's receivables, and their recoveries from other accounts, unless they are undone.
// Whatever gives the payment back to its debtor would give it that money too, although it has never paid it.
func (l *Lineage) SettledForDebtor() (settlements []*payment.Payment) {
	if payment.SettlesForDebtor(l.Payment) && l.Leg(payment.PayeeLeg).Free.IsPositive() {
		settlements = append(settlements, l.Payment)
	}
	// A recovery draws on the receivable, and its undoing has the receivable again.
	for _, d := range l.Select(Draw.Counts) {
		drawn := l.Payment.Leg(d.Leg)
		if d.Lineage != nil && drawn != nil && drawn.Debtor != "" {
			settlements = append(settlements, d.Lineage.SettledForDebtor()...)
		}
	}
	return settlements
}
