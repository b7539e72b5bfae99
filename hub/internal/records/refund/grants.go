package refund

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// OfParent returns the book of the payment that another one names as its parent, or ErrNoLegs.
func (s *Service) OfParent(ctx context.Context, parent *payment.Parent) (*Book, error) {
	view, err := s.engine.Lookup(ctx, entry.KeyOfParent(parent))
	if book, found := s.OfInstance(view); err == nil && found {
		return book, nil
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
	if start.IsByHook() {
		return b.appendEntry(ctx, sdk.Append{Name: payment.EntryHookGranted + start.TransactionID, Variables: start, Sequence: sequence})
	}
	return b.appendEntry(ctx, sdk.Append{
		Name: payment.SignalGranted + start.TransactionID, Variables: payment.Signal{Granted: &start}, Signal: true, Sequence: sequence,
	})
}

// NoteAttempt appends what has become of the start of a committed hook, once for an id. An expired payment lists no starts.
func (b *Book) NoteAttempt(ctx context.Context, id string, attempt payment.StartAttempt) error {
	if b.expired {
		return nil
	}
	entry := sdk.Append{Instance: b.instance, Name: payment.EntryHookAttempt + id, Variables: attempt, Unique: true}
	_, _, err := b.service.engine.AppendJournal(ctx, entry)
	return err
}
