package inbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// correlateTimeout bounds how long a sender waits for the receiver's partition. The message gets an instance after that.
const correlateTimeout = 2 * time.Second

// correlate delivers a message to an instance that waits for it now, and returns the key of its receipt. It returns 0 if the message
// needs an instance, and sdk.ErrKeyReused if its id has the receipt of another content.
//
// A failed call may have delivered the message. The instance then publishes it under the same id, and learns the receiver.
func (b *Inbox) correlate(ctx context.Context, s start) (receipt int64, first bool, err error) {
	if s.Message.Key == "" {
		return 0, false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, correlateTimeout)
	defer cancel()
	if s.Message.ID != "" && mayHaveInstance(ctx, b, s) {
		return 0, false, nil
	}
	w := &work{Inbox: b, m: s.Message, s: s.Inbound}
	w.note("published", sdk.Correlated.String())
	w.s.Outcome, w.s.Next = contract.InboxCorrelated, contract.InboxEnd
	m, entry := w.published(), w.journalEntry()
	m.Variables = w.m.Variables
	o, err := b.engine.Correlate(ctx, m, sdk.Receipt{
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
// remembers its id.
func mayHaveInstance(ctx context.Context, b *Inbox, s start) bool {
	_, err := b.engine.Lookup(ctx, s.onceKey())
	return !errors.Is(err, sdk.ErrNotFound)
}

// earlierReceipt returns the receipt of a message whose key belongs to the instance of another content. A receipt takes no key, so the
// message may have been delivered before that instance began. It returns sdk.ErrKeyReused if there is no such receipt.
func earlierReceipt(ctx context.Context, b *Inbox, s start) (int64, error) {
	if s.Message.Key == "" {
		return 0, sdk.ErrKeyReused
	}
	w := &work{Inbox: b, m: s.Message, s: s.Inbound}
	other, err := awaitPublication(ctx, b, s.onceKey())
	if err != nil {
		return 0, err
	}
	ours, theirs := w.published(), other.published()
	sameAddress := ours.Name == theirs.Name && ours.CorrelationKey == theirs.CorrelationKey
	if sameAddress && ours.ID == theirs.ID {
		return 0, sdk.ErrKeyReused
	}
	// The instance does not use this id, so nothing is buffered under it, and the withdrawal only reports what became of it.
	o, err := b.engine.Withdraw(ctx, ours)
	if err != nil {
		return 0, err
	}
	if hash, err := receiptHash(ctx, b.engine, o); err != nil || hash != s.Inbound.Hash {
		return 0, cmp.Or(err, sdk.ErrKeyReused)
	}
	return o.MessageKey, nil
}

// publicationPoll is the time between two reads of an instance whose first job is still running.
const publicationPoll = 50 * time.Millisecond

// awaitPublication reads a message's instance once its first job has ended. Only then is it known which id the instance uses.
func awaitPublication(ctx context.Context, b *Inbox, key sdk.OnceKey) (*work, error) {
	ctx, cancel := context.WithTimeout(ctx, correlateTimeout)
	defer cancel()
	for {
		instance, err := b.engine.Lookup(ctx, key)
		if err != nil {
			return nil, err
		}
		stored, err := read(instance.Variables)
		tried := len(stored.Inbound.Steps) > 0 || stored.Inbound.Unpublished
		if err != nil || tried {
			return &work{Inbox: b, m: stored.Message, s: stored.Inbound}, err
		}
		select {
		case <-time.After(publicationPoll):
		case <-ctx.Done():
			return nil, fmt.Errorf("another message with this id is not published yet: %w", ctx.Err())
		}
	}
}

// otherContent reports whether the message is the duplicate of one that has a receipt and another content.
func (w *work) otherContent(ctx context.Context, o sdk.PublishOutcome) (bool, error) {
	if o.Outcome != sdk.Duplicate {
		return false, nil
	}
	hash, err := receiptHash(ctx, w.engine, o)
	return hash != "" && hash != w.s.Hash, err
}

// receiptHash returns the hash of a delivered message's content, or nothing if the message has no receipt.
func receiptHash(ctx context.Context, engine Engine, o sdk.PublishOutcome) (string, error) {
	if len(o.Instances) == 0 {
		return "", nil
	}
	receipt, err := engine.LookupInstance(ctx, o.MessageKey)
	if errors.Is(err, sdk.ErrNotFound) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	stored, err := read(receipt.Variables)
	return stored.Inbound.Hash, err
}

// firstResponse reads the first message that responded to the same request: its receipt, or else its instance.
func (w *work) firstResponse(ctx context.Context) (sdk.InstanceView, error) {
	if first, err := w.engine.LookupFirstMessage(ctx, w.m.Name, w.key()); !errors.Is(err, sdk.ErrNotFound) {
		return first, err
	}
	return w.engine.Lookup(ctx, w.question())
}
