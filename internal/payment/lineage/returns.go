package lineage

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Booked lists the payments of a payout's returns that still stand.
func (l *Lineage) Booked() (all []*Lineage) {
	for _, id := range payment.ReturnBookings(l.Payment) {
		if booking := l.Return(id); booking != nil && !payment.IsVoid(booking.Payment) {
			all = append(all, booking)
		}
	}
	return all
}

// TakenBack returns the entries that end those returns of a payout whose credit corrections have given back to the rail's position. A
// return that was also booked on a wrong payment was credited twice, and can move here once its own credit is taken back.
func (l *Lineage) TakenBack() (entries []payment.Return) {
	for _, r := range l.Payment.Returns {
		booking := l.Return(r.TransactionID)
		if r.State != payment.ReturnBooked || booking == nil || booking.AtPosition() != r.Amount.Minor {
			continue
		}
		for _, correction := range booking.Moves()[1:] {
			if ToPosition(correction.Payment) > 0 {
				r.State, r.MovedTo = payment.ReturnMatched, correction.ID()
			}
		}
		entries = append(entries, r)
	}
	return entries
}

// DenialOf returns why the booking of a payout's return does not give its payer the money, or "". Reporting it again moves nothing.
func (l *Lineage) DenialOf(r payment.Return) string {
	booking := l.Return(r.TransactionID)
	if r.State != payment.ReturnBooked || booking == nil || booking.AtPosition() <= 0 {
		return ""
	}
	back := money.Amount{Minor: booking.AtPosition(), Currency: r.Amount.Currency}
	return fmt.Sprintf("the payment %s has booked it, and corrections say that %s of it never came. If it did, undo them", booking.ID(), back)
}

// PlanUnbooking returns what the payment with an id reserves to undo the booking of a return, or what stands against that.
//
// A debt of which nothing is paid is cancelled. A credit would give its debtor money that it has never paid, and the hub collects nothing
// from a loan.
func (l *Lineage) PlanUnbooking(id string) (draw payment.Refund, problem string) {
	booking := l.Payment
	if state := booking.Status().State; state != contract.Committed {
		return draw, fmt.Sprintf("its booking %s is %s", l.ID(), state)
	}
	if own := l.Select(func(d Draw) bool { return d.Counts() && d.TransactionID == id }); len(own) > 0 {
		return own[0].Refund, ""
	}
	drawOn := func(leg *payment.Leg) payment.Refund {
		return payment.HoldingOf(booking, leg, leg.Amount.Minor).Draw(booking.Terms.Owner(), id)
	}
	var first []string
	for _, owed := range shortfallsFirst(payment.Receivables(booking)) {
		debts, standing := l.reopened(owed, id)
		switch isShortfall := owed.Debtor == ""; {
		case len(standing) > 0 && isShortfall:
			first = append(first, standing...)
		case len(standing) > 0:
		case draw.Leg == "":
			draw = drawOn(owed)
			draw.Followed = debts
		default:
			draw.Cancels, draw.Parts[owed.ID], draw.Followed = true, owed.Amount.Minor, append(draw.Followed, debts...)
		}
	}
	if draw.Leg == "" {
		credit := booking.Leg(payment.PayeeLeg)
		back, standing := l.unreversedFrom(credit, id)
		draw, first = drawOn(credit), append(first, standing...)
		draw.Followed = back
	}
	if len(first) > 0 {
		return draw, "other payments have drawn on its booking " + l.ID() + ": undo those first (" + strings.Join(first, ", ") + ")"
	}
	return draw, ""
}

// shortfallsFirst orders receivables by their debtors. One without a debtor can only be cancelled.
func shortfallsFirst(owed []*payment.Leg) []*payment.Leg {
	slices.SortStableFunc(owed, func(a, b *payment.Leg) int { return strings.Compare(a.Debtor, b.Debtor) })
	return owed
}

// unreversedFrom returns where the money of a credit is again that undone reversals have taken. standing has the ids of the other
// payments that have taken some. The draws of the payment with an id do not count.
func (l *Lineage) unreversedFrom(credit *payment.Leg, id string) (back []payment.Holding, standing []string) {
	for _, taker := range l.Without(id).Takers(credit.ID) {
		d := l.Select(func(d Draw) bool { return d.Counts() && d.TransferID == taker })[0]
		if d.Kind != Reversal || d.Lineage == nil || len(d.Lineage.Next(Unbooking)) == 0 {
			standing = append(standing, taker)
			continue
		}
		undoing, part := d.Lineage.Next(Unbooking)[0].Without(id), d.Parts[credit.ID]
		holders := slices.DeleteFunc(undoing.Holders(), func(h Holder) bool {
			return h.ID() != undoing.ID() || h.Credit.Account != credit.Account || h.Leg(h.Credit.ID).Free.Minor < part
		})
		if len(holders) > 0 {
			back = append(back, payment.HoldingOf(undoing.Payment, holders[0].Credit, part))
			continue
		}
		standing = append(standing, undoing.ID())
		for _, later := range undoing.Select(Draw.Counts) { // The last one is undone first.
			standing = append(standing, later.TransferID)
		}
	}
	return back, standing
}

// reopened returns the receivables that a receivable has become again, because its recoveries and write-offs were undone. standing has
// the ids of those that are not. The draws of the payment with an id do not count.
func (l *Lineage) reopened(owed *payment.Leg, id string) (debts []payment.Holding, standing []string) {
	for _, settlement := range l.Without(id).drawsOn(owed) {
		if !settlement.isCommitted() || settlement.Lineage.Leg(payment.PayeeLeg).Held.IsPositive() {
			standing = append(standing, settlement.TransferID)
			continue
		}
		for _, undoing := range settlement.Lineage.Next(Correction) {
			again := undoing.Payment.Leg(payment.PayerLeg)
			if open := undoing.Without(id).Leg(again.ID).Free; open.IsPositive() {
				debts = append(debts, payment.HoldingOf(undoing.Payment, again, open.Minor))
			}
			later, laterStanding := undoing.reopened(again, id)
			debts, standing = append(debts, later...), append(standing, laterStanding...)
		}
	}
	return debts, standing
}

// SettlementsToUndo lists the ids of the recoveries and write-offs that stand against undoing the booking of a return.
func (l *Lineage) SettlementsToUndo() (ids []string) {
	for _, settlement := range l.SettledForDebtor() {
		if payment.IsWriteOff(settlement) {
			ids = append(ids, settlement.Terms.TransactionID)
		}
	}
	for _, owed := range payment.Receivables(l.Payment) {
		if owed.Debtor == "" {
			_, standing := l.reopened(owed, "")
			ids = append(ids, standing...)
		}
	}
	return ids
}

// PlanUndo is [Lineage.PlanUnbooking] for an operator's undo of the booking of one of a payment's returns.
func (l *Lineage) PlanUndo(id string, original *payment.Payment) (draw payment.Refund, problem string) {
	r, isBooked := payment.BookedAs(original, l.ID())
	hasItsReceipt := func(other payment.Return) bool { return other.Receipt != "" && other.Receipt == r.ID }
	switch {
	case !isBooked:
		return draw, "its booking " + l.ID() + " is not finished, or is undone already"
	case payment.UndoesExchange(l.Payment.Terms): // No correction can give its money back, in the rail's currency, if it never came.
	case r.IsByRail(), slices.ContainsFunc(original.Returns, hasItsReceipt):
		return draw, "the rail has reported it. If it is another payment's, report it there with relink"
	}
	return l.PlanUnbooking(id)
}
