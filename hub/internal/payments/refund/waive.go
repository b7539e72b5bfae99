package refund

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// ErrNotWaivable means that an id names no ABORTED refund of the payment.
var ErrNotWaivable = errors.New("the payment has no ABORTED refund with that id")

// Waivable returns a refund that is ABORTED, or [ErrNotWaivable].
func (b *Book) Waivable(ctx context.Context, id string) (payment.Refund, error) {
	states, err := b.states(ctx)
	for _, s := range states {
		if s.TransactionID == id && s.Status.State == contract.Aborted {
			return s.Refund, nil
		}
	}
	if err != nil {
		return payment.Refund{}, err
	}
	return payment.Refund{}, ErrNotWaivable
}

// Waive frees a refund although its place has not confirmed the rejection. It counts again if it succeeds after all.
func (b *Book) Waive(ctx context.Context, id string) error {
	return b.update(ctx, func() error {
		r, err := b.Waivable(ctx, id)
		if err != nil || r.Waived {
			return err
		}
		r.Waived = true
		return b.put(ctx, entryFreed, r)
	})
}
