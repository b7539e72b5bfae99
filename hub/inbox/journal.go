package inbox

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// journal records a message that states a result in the journal of the payment that got it, or should have. Only the first message
// with each state is recorded, so that polling does not grow the journal.
func (w *work) journal(ctx context.Context) error {
	journals, ok := w.engine.(payment.Appender)
	name := payment.EntryMessage + w.m.Name + " " + w.m.Facts.State
	const longestName = 256
	if !ok || w.m.Facts.State == "" || len(name) > longestName {
		return nil
	}
	_, _, err := journals.AppendJournal(ctx, sdk.Append{Instance: w.s.Instance, Name: name, Unique: true, Variables: map[string]any{
		"inboxKey": w.s.Key, "channel": w.m.Channel, "source": w.m.Source, "receivedAt": w.m.Raw.ReceivedAt,
	}})
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) { // the instance has no journal
		return nil
	}
	return err
}
