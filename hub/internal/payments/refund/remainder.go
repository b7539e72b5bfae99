package refund

import (
	"cmp"
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// drawsOf returns what some refunds, assignments and reversals take from their original's remainder.
func drawsOf(states []State) (draws []payment.Refund) {
	for _, s := range states {
		if s.void {
			continue
		}
		draw := s.Refund
		untaken := s.back
		if s.transfer != nil {
			untaken += payment.Uncovered(s.transfer)
		}
		if untaken > 0 {
			draw.Amount.Minor -= untaken
			draw.Parts = map[string]int64{payment.PayerLeg: draw.Amount.Minor, cmp.Or(draw.Leg, payment.PayeeLeg): draw.Amount.Minor}
		}
		draws = append(draws, draw)
	}
	return draws
}

// undoingsOf lists the payments that have undone some of an assignment or a correction for good. The list only grows, so a reservation
// that relies on it needs no lock on the assignment.
func (s *Service) undoingsOf(ctx context.Context, assignment *payment.Payment) (undoings []*payment.Payment, err error) {
	book, err := s.OfRecorded(ctx, assignment)
	if err != nil {
		return nil, err
	}
	refunds, err := book.List(ctx)
	if err != nil {
		return nil, err
	}
	for _, r := range refunds {
		if r.transfer == nil || r.Status.State != contract.Committed {
			continue
		}
		// An operator's decision may be overturned, and an earlier release let a refund be refunded out of suspense again.
		if !r.transfer.Closed() || len(r.transfer.Remainder.Draws) > 0 {
			continue
		}
		credit := r.transfer.Leg(payment.PayeeLeg)
		isUndone := r.Undoes || r.Leg == "" // Any other correction of it, and any assignment, is a holding of its own.
		if isUndone && credit != nil && credit.Account == assignment.Leg(payment.PayerLeg).Account {
			undoings = append(undoings, r.transfer)
		}
	}
	return undoings, nil
}

// Assignable returns what an assignment can take from suspense: its own reservation if it has one, and otherwise all that is left.
func (b *Book) Assignable(ctx context.Context, id string) (money.Amount, error) {
	if own := b.find(id); own != nil {
		return own.Amount, nil
	}
	return b.Left(ctx, b.Original.Leg(payment.PayeeLeg))
}

// Balance is what has followed from a payment. Only COMMITTED payments count.
type Balance struct {
	// Refunded is the sum of the refunds, and the zero value if there is none. Assignments and a rail's reversals are no refunds.
	Refunded money.Amount
	// InSuspense reports whether some of the payee's money is in suspense.
	InSuspense bool
	// Changes counts the payments behind the other fields, and so grows whenever they change.
	Changes int32
}

// BalanceOf reads the payments that have drawn on one. Its own journal has only their reservations.
func (s *Service) BalanceOf(ctx context.Context, p *payment.Payment) (Balance, error) {
	book, err := s.OfRecorded(ctx, p)
	if err != nil {
		return Balance{}, err
	}
	draws, err := book.List(ctx)
	if err != nil {
		return Balance{}, err
	}
	draws = slices.DeleteFunc(draws, func(d State) bool { return d.transfer == nil || d.Status.State != contract.Committed })
	var balance Balance
	held := p.Leg(payment.PayeeLeg)
	remaining := held.Amount.Minor
	for _, draw := range draws {
		balance.Changes++
		if draw.back > 0 {
			balance.Changes++
		}
		if draw.transfer.Terms.KindOrDefault() == payment.KindRefund {
			balance.Refunded = money.Amount{Minor: balance.Refunded.Minor + draw.Amount.Minor, Currency: draw.Amount.Currency}
		}
		// A tenant's flow may have paid a refund from another account.
		if debit := draw.transfer.Leg(payment.PayerLeg); debit != nil && debit.Account == held.Account {
			remaining -= debit.Amount.Minor - draw.back
		}
	}
	balance.InSuspense = book.inSuspense() && remaining > 0
	return balance, nil
}
