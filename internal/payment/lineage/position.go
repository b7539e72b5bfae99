package lineage

import (
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// AtPosition returns the minor units of the payment's money that corrections have given back to a rail's position.
func (l *Lineage) AtPosition() (minor int64) {
	for _, move := range l.Moves()[1:] {
		if move.stands() {
			minor += ToPosition(move.Payment)
		}
	}
	return minor
}

// ToPosition returns the minor units that a payment credits to a rail's position. They are negative for a debit.
func ToPosition(p *payment.Payment) (minor int64) {
	for _, l := range p.Legs {
		switch {
		case l.Role != payment.RolePosition:
		case l.Side == payment.Credit:
			minor += l.Amount.Minor
		default:
			minor -= l.Amount.Minor
		}
	}
	return minor
}

// Adjustments lists the later payments that change what the books have at the payment's rail: returns, their undoings, and corrections
// to or from the position.
func (l *Lineage) Adjustments() (all []*payment.Payment) {
	later := slices.Clone(l.Returns)
	for _, d := range l.Select(Draw.Counts) {
		hasOwnRow := d.Kind == Refund || d.Kind == Start
		if d.Lineage != nil && !hasOwnRow {
			later = append(later, d.Lineage)
		}
	}
	for _, next := range later {
		if next.Payment.Terms.ReturnOf != "" || ToPosition(next.Payment) != 0 {
			all = append(all, next.Payment)
		}
		all = append(all, next.Adjustments()...)
	}
	return all
}

// railLeg returns the leg by which the payment has moved money at a rail; nil if there is none.
func (l *Lineage) railLeg() *payment.Leg {
	if o := payment.Returnable(l.Payment); o != nil {
		return l.Payment.Leg(o.Leg)
	}
	return nil
}

// beyondAmount returns the minor units that supplements, less corrections to the position, have added to the leg at the rail.
func (l *Lineage) beyondAmount() int64 {
	if l.railLeg().Side == payment.Debit {
		return -l.AtPosition()
	}
	return l.AtPosition()
}

// Moved returns what the books say that the rail has moved for the payment, and so what its row on a statement must have. For example,
// a deposit of 10 with a supplement of 90 has moved 100. It is the zero value if the payment has moved nothing at a rail.
func (l *Lineage) Moved() money.Amount {
	leg := l.railLeg()
	if leg == nil {
		return money.Amount{}
	}
	moved := money.Amount{Minor: leg.Amount.Minor + l.beyondAmount(), Currency: leg.Amount.Currency}
	for _, r := range l.Shown().Returns {
		if r.State == payment.ReturnBooked && strings.HasSuffix(r.ID, payment.RejectionSuffix) {
			moved.Minor -= r.Amount.Minor
		}
	}
	return moved
}

// Supplemented returns a copy of p, the lineage's payment, whose leg at the rail includes the supplements. The rail can return that much.
func (l *Lineage) Supplemented(p *payment.Payment) *payment.Payment {
	larger := *p
	if leg := l.railLeg(); leg != nil {
		larger.Legs = slices.Clone(p.Legs)
		larger.Leg(leg.ID).Amount.Minor += max(l.beyondAmount(), 0)
	}
	return &larger
}

// Returnable returns the copy of p that limits an operator's return: [Lineage.Supplemented], without the returns that are taken back.
func (l *Lineage) Returnable(p *payment.Payment) *payment.Payment {
	return payment.WithReturns(l.Supplemented(p), l.TakenBack())
}

// Standing returns a payout as its payee has it: [Lineage.Shown], with its supplements.
func (l *Lineage) Standing() *payment.Payment { return l.Supplemented(l.Shown()) }

// Shown returns the payment for a view. It lacks those parts of a payout's returns that corrections have given back to the rail's
// position, because that money never came.
func (l *Lineage) Shown() *payment.Payment {
	p := payment.WithReturns(l.Payment, l.TakenBack())
	for i, r := range p.Returns {
		if booking := l.Return(r.TransactionID); booking != nil && r.State == payment.ReturnBooked {
			p.Returns[i].Amount.Minor -= booking.AtPosition()
		}
	}
	return p
}

// CheckMoved rejects the remedy of a difference that was found when the books had another amount, or while that amount may change. So
// each difference is settled once.
func (l *Lineage) CheckMoved(expected money.Amount) *payment.Rejection {
	for _, move := range l.Moves() {
		for _, d := range move.Select(Draw.Unresolved) {
			if d.Kind == Supplement || d.Kind == Correction || d.Kind == Undo {
				return reject(contract.CodeLimitExceeded, "the payment %s is moving some of the money", d.TransferID)
			}
		}
	}
	if moved := l.Moved(); moved != expected {
		return reject(contract.CodeLimitExceeded, "the books now have %s at the rail, and not %s: reconcile the day again", moved, expected)
	}
	return nil
}

// CheckUncharged rejects taking back some of a payout's supplements, if a return has given the payer that money already.
func (l *Lineage) CheckUncharged(amount money.Amount) *payment.Rejection {
	leg := l.railLeg()
	if leg == nil || leg.Side != payment.Credit {
		return nil
	}
	standing := l.Standing()
	if payment.Returned(standing).Minor <= standing.Leg(leg.ID).Amount.Minor-amount.Minor {
		return nil
	}
	returns := strings.Join(payment.ReturnBookings(standing), ", ")
	return reject(contract.CodeLimitExceeded, "a return has given the payer that money already (%s)", returns)
}

func (l *Lineage) planSupplement(r Request, planned payment.Refund) (payment.Refund, *payment.Rejection) {
	p, leg := l.Payment, l.railLeg()
	switch {
	case leg == nil, p.Status().State != contract.Committed:
		return planned, reject(contract.CodeNotReversible, "the payment has moved no money at a rail")
	case p.Leg(payment.PayerLeg).Amount.Currency != r.Amount.Currency, p.Leg(payment.PayeeLeg).Amount.Currency != r.Amount.Currency:
		return planned, reject(contract.CodeCurrencyMismatch, "the customer's account is not in %s", r.Amount.Currency)
	case p.Leg(payment.PayerLeg).Role == payment.RoleSuspense, p.Leg(payment.PayerLeg).Disbursement:
		return planned, reject(contract.CodeNotReversible, "the payout has no payer whose account can be charged")
	}
	planned.Leg, planned.Of, planned.Owed = leg.ID, payment.SourceOf(p), r.Owed
	return planned, l.CheckMoved(r.Moved)
}
