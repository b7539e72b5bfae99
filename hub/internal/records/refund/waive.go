package refund

import (
	"context"
	"errors"

	"github.com/payhub/payhub/internal/payment"
)

// ErrNotWaivable means that an id names no refund of the payment that has stopped.
var ErrNotWaivable = errors.New("the payment has no ABORTED refund with that id, and none whose flow has ended without a transfer")

// Waivable returns a refund that an approver can set aside, or [ErrNotWaivable].
func (b *Book) Waivable(ctx context.Context, id string) (payment.Refund, error) {
	l, err := b.Lineage(ctx)
	if err != nil {
		return payment.Refund{}, err
	}
	for _, d := range l.Draws {
		if d.TransactionID == id && d.IsWaivable() {
			return d.Refund, nil
		}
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
		for _, draw := range r.Further() {
			if holder := b.related[draw.Of.ID]; holder != nil {
				if err := holder.Waive(ctx, id); err != nil {
					return err
				}
			}
		}
		r.Waived = true
		return b.put(ctx, entryFreed, r)
	})
}
