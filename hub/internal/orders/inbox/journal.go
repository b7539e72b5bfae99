package inbox

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment/entry"
)

// journalEntry returns the entry for the journal of the payment that got the message, or should have. It has no name if the message
// states no result. Only the first message with each state is recorded, so that polling does not grow the journal.
func (w *work) journalEntry() sdk.Append {
	name := entry.Message + w.m.Name + " " + w.m.Facts.State
	const longestName = 256
	if w.m.Facts.State == "" || len(name) > longestName {
		return sdk.Append{}
	}
	return sdk.Append{Instance: w.s.Instance, Name: name, Unique: true, Variables: map[string]any{
		"inboxKey": w.s.Key, "channel": w.m.Channel, "source": w.m.Source, "receivedAt": w.m.Raw.ReceivedAt,
	}}
}

// journal appends the message's entry.
func (w *work) journal(ctx context.Context) error {
	e := w.journalEntry()
	if e.Name == "" {
		return nil
	}
	_, _, err := w.engine.AppendJournal(ctx, e)
	if errors.Is(err, sdk.ErrNotFound) { // the instance has no journal
		return nil
	}
	return err
}
