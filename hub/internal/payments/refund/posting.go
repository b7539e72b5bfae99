package refund

import (
	"context"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// withPostings names the postings that a planned draw reverses: those of the repayments that it takes whole.
func (b *Book) withPostings(ctx context.Context, r payment.Refund) (payment.Refund, error) {
	for i := range b.Original.Legs {
		l := &b.Original.Legs[i]
		posting, err := b.reversiblePosting(ctx, r.TransactionID, l, r.Parts[l.ID])
		if err != nil {
			return r, err
		}
		if posting == "" {
			continue
		}
		if r.Postings == nil {
			r.Postings = map[string]string{}
		}
		r.Postings[l.ID] = posting
	}
	return r, nil
}

// reversiblePosting returns the posting that a draw of some minor units reverses, or "" if the draw must debit the leg's account.
//
// A posting is reversed once. If an earlier draw has taken the money and was undone, the loan has it by the posting of that undoing.
func (b *Book) reversiblePosting(ctx context.Context, drawID string, l *payment.Leg, minor int64) (string, error) {
	if l.Side != payment.Credit || !amscall.IsLoan(l) || minor != l.Amount.Minor {
		return "", nil
	}
	states, err := b.all(ctx)
	if err != nil {
		return "", err
	}
	var latest *State
	for i, draw := range states {
		if draw.void || draw.TransactionID == drawID || draw.Parts[l.ID] == 0 {
			continue
		}
		if draw.transfer == nil {
			return "", nil
		}
		if latest == nil || draw.transfer.History.AcceptedAt >= latest.transfer.History.AcceptedAt {
			latest = &states[i]
		}
	}
	if latest == nil {
		return payment.PostingOf(b.Original, l), nil
	}
	for _, undoing := range latest.undoings {
		credit := undoing.Leg(payment.PayeeLeg)
		if credit.Account == l.Account && credit.Amount == l.Amount {
			return payment.PostingOf(undoing, credit), nil
		}
	}
	return "", nil
}
