package inbox

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// correlator is an Engine that delivers a message and keeps its receipt in one command, as *sdk.Client does.
type correlator interface {
	Correlate(ctx context.Context, m sdk.Message, r sdk.Receipt) (sdk.PublishOutcome, error)
	LookupFirstMessage(ctx context.Context, name, correlationKey string) (sdk.InstanceView, error)
}

// correlateTimeout bounds how long a sender waits for the receiver's partition. The message gets an instance after that.
const correlateTimeout = 2 * time.Second

// correlate delivers a message to an instance that waits for it now, and returns the key of its receipt. It returns 0 if the message
// needs an instance, and sdk.ErrKeyReused if its id has the receipt of another content.
//
// A failed call may have delivered the message. The instance then publishes it under the same id, and learns the receiver.
func (b *Inbox) correlate(ctx context.Context, s start) (receipt int64, first bool, err error) {
	engine, able := b.engine.(correlator)
	if !able || s.Message.Key == "" {
		return 0, false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, correlateTimeout)
	defer cancel()
	if s.Message.ID != "" && b.mayHaveInstance(ctx, s) {
		return 0, false, nil
	}
	w := &work{Inbox: b, m: s.Message, s: s.Inbound}
	w.note("published", sdk.Correlated.String())
	w.s.Outcome, w.s.Next = contract.InboxCorrelated, contract.InboxEnd
	m, entry := w.published(), w.journalEntry()
	m.Variables = w.m.Variables
	o, err := engine.Correlate(ctx, m, sdk.Receipt{
		Variables: start{w.m, w.s}, Memory: memory, Indexed: w.m.ID != "", JournalName: entry.Name, JournalVariables: entry.Variables,
	})
	if err != nil || len(o.Instances) == 0 {
		return 0, false, nil
	}
	if o.Outcome == sdk.Correlated {
		b.metrics.settled(w.s.Outcome, w.m.Channel)
		return o.MessageKey, true, nil
	}
	other, err := w.otherContent(ctx, o)
	if other {
		err = sdk.ErrKeyReused
	}
	return o.MessageKey, false, err
}

// mayHaveInstance reports whether CreateOnce must decide if the message is new: an instance keeps its key for longer than the engine
// remembers its id. An instance with another content that has left the first attempt's id to a receipt does not count.
func (b *Inbox) mayHaveInstance(ctx context.Context, s start) bool {
	instance, err := b.engine.Lookup(ctx, s.onceKey())
	if err != nil {
		return !errors.Is(err, sdk.ErrNotFound)
	}
	before, err := read(instance.Variables)
	return err != nil || before.Inbound.Hash == s.Inbound.Hash || before.Inbound.Attempt == 1
}

// otherContent reports whether the message is the duplicate of one that has a receipt and another content.
func (w *work) otherContent(ctx context.Context, o sdk.PublishOutcome) (bool, error) {
	if o.Outcome != sdk.Duplicate || len(o.Instances) == 0 {
		return false, nil
	}
	receipt, err := w.engine.LookupInstance(ctx, o.MessageKey)
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	before, err := read(receipt.Variables)
	return err == nil && before.Inbound.Hash != w.s.Hash, err
}

// firstResponse reads the first message that responded to the same request: its receipt, or else its instance.
func (w *work) firstResponse(ctx context.Context) (sdk.InstanceView, error) {
	if engine, able := w.engine.(correlator); able {
		if first, err := engine.LookupFirstMessage(ctx, w.m.Name, w.key()); !errors.Is(err, sdk.ErrNotFound) {
			return first, err
		}
	}
	return w.engine.Lookup(ctx, w.question())
}
