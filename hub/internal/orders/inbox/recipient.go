package inbox

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
)

// Recipient takes the messages of one name in place of a flow. It returns the instance that a message belongs to, or 0 if there is
// none at this hub. It may get a message more than once.
type Recipient func(ctx context.Context, m contract.Inbound) (instance int64, err error)

// DeliverTo offers the messages of a name to a recipient when they arrive, and again before they go to an operator.
func DeliverTo(name string, recipient Recipient) Option {
	return func(b *Inbox) { b.recipients[name] = recipient }
}

// offerToRecipient reports whether the recipient of the message's name has taken it.
func offerToRecipient(ctx context.Context, w *work) (taken bool, err error) {
	recipient := w.recipients[w.m.Name]
	if recipient == nil {
		return false, nil
	}
	instance, err := recipient(ctx, w.m)
	if err != nil || instance == 0 {
		return false, err
	}
	w.s.Instance, w.s.Outcome = instance, contract.InboxCorrelated
	return true, nil
}
