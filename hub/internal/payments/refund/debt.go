package refund

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// SettledForDebtor lists the write-offs of a payment's receivables, and their recoveries from other accounts, unless they are undone.
// Whatever gives the payment back to its debtor would give it that money too, although it has never paid it.
func (b *Book) SettledForDebtor(ctx context.Context) (settlements []*payment.Payment, _ error) {
	p := b.Original
	if !slices.ContainsFunc(p.Legs, func(l payment.Leg) bool { return l.Debtor != "" }) {
		return nil, nil
	}
	draws, err := b.all(ctx)
	if err != nil {
		return nil, err
	}
	if payment.SettlesForDebtor(p) && payment.Left(p.Leg(payment.PayeeLeg), drawsOf(draws)).IsPositive() {
		settlements = append(settlements, p)
	}
	// A recovery draws on the receivable, and its undoing has the receivable again.
	for _, draw := range draws {
		drawn := p.Leg(draw.Leg)
		if draw.void || draw.transfer == nil || drawn == nil || drawn.Debtor == "" {
			continue
		}
		next, err := b.service.OfRecorded(ctx, draw.transfer)
		if err != nil {
			return nil, err
		}
		later, err := next.SettledForDebtor(ctx)
		if err != nil {
			return nil, err
		}
		settlements = append(settlements, later...)
	}
	return settlements, nil
}

// Unrefundable returns why a refund cannot go to the payer; nil if it can.
func (b *Book) Unrefundable(ctx context.Context) (*payment.Rejection, error) {
	if rejection := b.unpayable(); rejection != nil {
		return rejection, nil
	}
	settlements, err := b.SettledForDebtor(ctx)
	if i := slices.IndexFunc(settlements, payment.IsWriteOff); i >= 0 {
		reason := "its payer has not paid all of it: an operator must first undo the write-off " + settlements[i].Terms.TransactionID
		return &payment.Rejection{Code: contract.CodeNotReversible, Reason: reason}, nil
	}
	return nil, err
}
