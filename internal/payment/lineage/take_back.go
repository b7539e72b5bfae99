package lineage

import (
	"fmt"
	"math/big"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// DueBack returns the minor units of one of the payment's granted starts that must have been taken back by now. For example, after a
// refund of 30 of 100, that is 0.30 of a cashback of 1.00. Money between a party's own accounts goes back only if the payment is ABORTED.
func (l *Lineage) DueBack(start payment.Granted) int64 {
	if l.status.State == contract.Aborted {
		return start.Amount.Minor
	}
	if !start.IsFixed || !l.stands() {
		return 0
	}
	return l.shareGoneBack(start.Amount.Minor)
}

// GoneBack returns the part of a COMMITTED payment's ordered amount that refunds, returns and corrections have given back.
func (l *Lineage) GoneBack() money.Amount {
	ordered, _ := money.Parse(l.Payment.Terms.Amount.Value, l.Payment.Terms.Amount.Currency) // The payment has started with it.
	ordered.Minor = l.shareGoneBack(ordered.Minor)
	return ordered
}

// shareGoneBack scales some minor units by the share of the payment that has gone back, and rounds down.
func (l *Lineage) shareGoneBack(minor int64) int64 {
	back, whole := l.goneBack()
	share := new(big.Int).Mul(big.NewInt(minor), big.NewInt(min(back, whole)))
	return share.Div(share, big.NewInt(whole)).Int64()
}

// goneBack returns the minor units that COMMITTED payments have given back to the payer or the rail, and those of the whole payment.
func (l *Lineage) goneBack() (back, whole int64) {
	p := l.Payment
	ordered, _ := money.Parse(p.Terms.Amount.Value, p.Terms.Amount.Currency) // The payment has started with it.
	whole = ordered.Minor
	if payee := p.Leg(payment.PayeeLeg); payee.OnRail() { // A rail returns what it has got, in that currency.
		whole = payee.Amount.Minor
	}
	if l.railLeg() != nil {
		beyond := l.beyondAmount()
		whole, back = whole+max(beyond, 0), max(-beyond, 0)
	}
	for _, booking := range l.Booked() {
		if booking.stands() {
			back += payment.RailLeg(booking.Payment).Amount.Minor - booking.AtPosition()
		}
	}
	for _, d := range l.Select(Draw.isCommitted) {
		isReversal := d.Kind == Reversal && len(d.Lineage.Next(Unbooking)) == 0
		if d.Kind == Refund || isReversal {
			back += d.Amount.Minor
		}
	}
	return max(back+l.correctedToPayer(), 0), whole
}

// correctedToPayer returns the minor units of the payee's money that operators have moved to the payer's account.
func (l *Lineage) correctedToPayer() (minor int64) {
	payer := l.Payment.Leg(payment.PayerLeg)
	for _, h := range l.Holders() {
		isPayers := h.Credit.Tenant == payer.Tenant && h.Credit.Account == payer.PartyAccount()
		if h.Lineage != l && h.isPayees() && isPayers {
			minor += h.Leg(h.Credit.ID).Held.Minor
		}
	}
	return minor
}

// TakeBack is one correction that gives the money of a granted payment back to the account that has paid it.
type TakeBack struct {
	// Number counts the take-backs of one granted payment from 0. It makes the correction's id, so two nodes start the same one.
	Number int
	// From is the granted payment, or the correction by which an operator has moved its money on.
	From   *payment.Payment
	Amount money.Amount
}

// NextTakeBack returns what to start, so that due minor units of a granted payment have gone back; nil if nothing is missing, or if no
// account has the money any more. idOf returns the id of a take-back by its number. An error means that another payment must end first.
//
// A take-back that an operator has undone still counts, or the hub would repeat it.
func (l *Lineage) NextTakeBack(due int64, idOf func(number int) string) (*TakeBack, error) {
	var own []string
	for {
		id := idOf(len(own))
		from, earlier, isReserved := l.findDraw(id)
		if !isReserved {
			break
		}
		if earlier.Counts() && earlier.Lineage == nil { // A crash came between its reservation and its start.
			return &TakeBack{Number: len(own), From: from.Payment, Amount: earlier.Amount}, nil
		}
		if earlier.Counts() {
			due -= earlier.Amount.Minor
		}
		own = append(own, id)
	}
	source := l.Payment.Leg(payment.PayerLeg).Account
	var others []Holder
	for _, h := range l.Holders() {
		switch {
		case slices.Contains(own, h.ID()):
		case h.Credit.Account == source: // An operator has given it back.
			due -= h.Leg(h.Credit.ID).Held.Minor
		default:
			others = append(others, h)
		}
	}
	if due <= 0 {
		return nil, nil
	}
	if id := l.movedBy(own); id != "" {
		return nil, fmt.Errorf("the payment %s is moving its money", id)
	}
	for _, h := range others {
		if amount := h.Leg(h.Credit.ID).Free; amount.IsPositive() {
			amount.Minor = min(amount.Minor, due)
			return &TakeBack{Number: len(own), From: h.Payment, Amount: amount}, nil
		}
	}
	return nil, nil
}

// findDraw finds a reservation in the payment or in its corrections. Two nodes may have reserved the same id in different ones, and then
// the one with the payment counts.
func (l *Lineage) findDraw(id string) (in *Lineage, found Draw, isReserved bool) {
	for _, move := range l.Moves() {
		for _, d := range move.Select(func(d Draw) bool { return d.TransactionID == id }) {
			if found.Lineage == nil {
				in, found = move, d
			}
		}
	}
	return in, found, in != nil
}

// movedBy returns the id of a correction that is under way, apart from some known ones; empty if there is none.
func (l *Lineage) movedBy(known []string) string {
	for _, move := range l.Moves() {
		if slices.Contains(known, move.ID()) { // The collection of its receivable may take months.
			continue
		}
		for _, d := range move.Draws {
			if d.Stage == Reserved && !slices.Contains(known, d.TransactionID) {
				return d.TransactionID
			}
		}
	}
	return ""
}
