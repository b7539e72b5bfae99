package payment

import (
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
)

// Relink marks the two payments that move a return from the payment on which it was booked by mistake to the right one. The first
// undoes the wrong booking, and the second books the return anew. The rail has moved its money only once, so each has the rail's
// position in the day's journal in place of the rail, and the two cancel there.
//
// Neither can fail: a debit that is rejected becomes a receivable, and a credit goes to suspense.
type Relink struct {
	// ReturnID is the provider's. Booking is the payment that has booked the return wrongly, and To is the right original.
	ReturnID string `json:"returnId"`
	Booking  string `json:"booking"`
	To       string `json:"to"`
	// Alone is true for one of the two without the other: an operator's undo, or the booking of a return that was undone before. It changes
	// the rail's position.
	Alone bool `json:"alone,omitempty"`
}

// IsRelink reports whether a payment is one of the two of a [Relink].
func (t Terms) IsRelink() bool { return t.Relink.Booking != "" }

// Unbooks reports whether a payment undoes the wrong booking of a return.
func (t Terms) Unbooks() bool { return t.IsRelink() && t.RefundOf == t.Relink.Booking }

// RailLeg returns the leg by which the booking of a return meets its rail. It is a credit if the rail has reversed a collection.
func RailLeg(booking *Payment) *Leg {
	if payer := booking.Leg(PayerLeg); payer.OnRail() || payer.Role == RolePosition {
		return payer
	}
	return booking.Leg(PayeeLeg)
}

// UnbookingTerms returns the terms of the payment that reverses each leg of a wrong booking.
func UnbookingTerms(booking *Payment, reserved Refund, relink Relink) Terms {
	was := booking.Terms
	t := Terms{
		TransactionID: reserved.TransferID, Payer: was.Payee, Payee: was.Payer, RefundOf: was.TransactionID, Refund: &reserved,
		Instruction: Instruction{Kind: KindReturn, ReturnOf: was.ReturnOf, Original: was.TransactionID, Description: "Undo " + was.Description},
	}
	for _, l := range booking.Legs {
		var cancelled Diversion
		if reserved.Parts[l.ID] > 0 && l.IsReceivable() { // Its debtor gets no credit, and is named as in a recovery.
			cancelled, l.Diversion = l.Diversion, Diversion{}
		}
		undone := l.reversed(l.ID, Refund{Parts: map[string]int64{l.ID: l.Amount.Minor}})
		undone.Diversion = cancelled
		switch undone.Role {
		case RolePayer:
			undone.Role = RolePayee
		case RolePayee:
			undone.Role = RolePayer
		}
		t.Legs = append(t.Legs, undone)
	}
	// Every booking begins with its payer and its payee, who change places.
	t.Legs[0].ID, t.Legs[1].ID = PayeeLeg, PayerLeg
	t.Legs[0], t.Legs[1] = t.Legs[1], t.Legs[0]
	t.Amount = Wire(t.Legs[0].Amount)
	return Relinked(t, was.Owner(), relink)
}

// Relinked returns the terms of a return's booking with the position of its rail in place of the rail.
func Relinked(t Terms, tenant string, relink Relink) Terms {
	t.Tenant, t.PayeeTenant, t.Relink = tenant, tenant, relink
	t.PayerRail, t.PayeeRail, t.Received, t.PaidOut, t.Evidence = "", "", "", "", Evidence{}
	t.Legs = slices.Clone(t.Legs)
	for i, l := range t.Legs {
		if l.OnRail() {
			t.Legs[i] = JournalLeg(tenant, RolePosition, l.Rail)
			t.Legs[i].ID, t.Legs[i].Side, t.Legs[i].Amount = l.ID, l.Side, l.Amount
		}
	}
	return t
}

// MovedReturn returns the entry by which an unbooking takes a return from a payment. It reports false if that has no such booking.
func MovedReturn(p *Payment, unbooking Terms) (Return, bool) {
	relink := unbooking.Relink
	r, isBooked := BookedAs(p, relink.Booking)
	r.State, r.MovedTo = ReturnMatched, relink.To
	if relink.Alone {
		r.MovedTo, r.Undone = unbooking.TransactionID, append(slices.Clip(r.Undone), relink.Booking)
	}
	return r, isBooked
}

// BookedAs returns the return of a payment that a booking stands for, unless that was undone.
func BookedAs(p *Payment, bookingID string) (Return, bool) {
	for _, r := range p.Returns {
		if r.State == ReturnBooked && r.TransactionID == bookingID {
			return r, true
		}
	}
	return Return{}, false
}

// WasReinstated reports whether a payment has read as returned by mistake, so that others may have paid it again.
func WasReinstated(p *Payment) bool {
	return HasLostReturn(p) && Returned(p) == money.Amount{}
}

// HasLostReturn reports whether the booking of any of a payment's returns was undone or moved.
func HasLostReturn(p *Payment) bool {
	return slices.ContainsFunc(p.Returns, func(r Return) bool { return r.MovedTo != "" || len(r.Undone) > 0 })
}

// Share is a number of minor units of one leg.
type Share struct {
	Leg   string
	Minor int64
}

// SharesBesidePayee returns what a reversal of some minor units takes from the fees, splits and further holders to which a payment has
// given a wrong reversal back. Each gives in proportion to what earlier reversals have left, so that the last one takes all of it.
func SharesBesidePayee(p *Payment, minor int64, earlier []Refund) (shares []Share) {
	if !p.Terms.Unbooks() {
		return nil
	}
	credits := slices.DeleteFunc(p.side(Credit), func(l *Leg) bool {
		return l.Role == RoleExchange || l.Amount.Currency != p.Leg(PayeeLeg).Amount.Currency
	})
	var total int64
	for _, l := range credits {
		total += Left(l, earlier).Minor
	}
	for _, l := range credits {
		if l.ID != PayeeLeg && total > 0 {
			shares = append(shares, Share{Leg: l.ID, Minor: scale(Left(l, earlier).Minor, min(minor, total), total)})
		}
	}
	return shares
}
