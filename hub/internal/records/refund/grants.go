package refund

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// OfParent returns the book of the payment that another one names as its parent, or ErrNoLegs.
func (s *Service) OfParent(ctx context.Context, parent *payment.Parent) (*Book, error) {
	view, err := s.engine.Lookup(ctx, journal.KeyOf(payment.Terms{TransactionID: parent.ID, Tenant: parent.Owner, Key: parent.Key}))
	if p := journal.WithLegs(view); err == nil && p != nil {
		return s.Of(p, view), nil
	}
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return nil, err
	}
	return s.findRecorded(ctx, parent.Payee, parent.ID)
}

// ReserveGranted appends a start under a named grant to its parent's journal. It returns sdk.ErrJournalMoved if that has grown since
// it was read, so the caller's checks hold for the journal that has the entry.
func (b *Book) ReserveGranted(ctx context.Context, start payment.Granted) error {
	return b.appendGranted(ctx, start, b.length+1)
}

// RestoreGranted reserves a start again whose payment exists, after a restore has lost its entry. It reports whether it has appended.
func (b *Book) RestoreGranted(ctx context.Context, start payment.Granted) (appended bool, err error) {
	if b.expired || b.Original.Flow.HasGranted(start.TransactionID) {
		return false, nil
	}
	return true, b.appendGranted(ctx, start, 0)
}

func (b *Book) appendGranted(ctx context.Context, start payment.Granted, sequence int32) error {
	return b.appendEntry(ctx, sdk.Append{
		Name: payment.SignalGranted + start.TransactionID, Variables: payment.Signal{Granted: &start}, Signal: true, Sequence: sequence,
	})
}
