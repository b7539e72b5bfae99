package refund

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// ErrNotWaivable means that an id names no refund of the payment that has stopped.
var ErrNotWaivable = errors.New("the payment has no ABORTED refund with that id, and none whose flow has ended without a transfer")

// isWaivable reports whether nothing in the hub works on a refund that is not known to be paid. Without a transfer, a refund is in doubt
// only if its flow has ended, and no decision can settle that.
func (s State) isWaivable() bool {
	wasAbandoned := s.transfer == nil && s.Status.State == contract.InDoubt
	return wasAbandoned || s.Status.State == contract.Aborted
}

// Waivable returns a refund that an approver can set aside, or [ErrNotWaivable].
func (b *Book) Waivable(ctx context.Context, id string) (payment.Refund, error) {
	states, err := b.states(ctx)
	for _, s := range states {
		if s.TransactionID == id && s.isWaivable() {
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
