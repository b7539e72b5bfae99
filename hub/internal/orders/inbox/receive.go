package inbox

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/inboxkey"
)

// start is what an instance of inbound-message begins with, and the receipt of a message that needs no instance.
type start struct {
	Message contract.Inbound       `json:"message"`
	Inbound contract.InboundStatus `json:"inbound"`
}

func (s start) onceKey() sdk.OnceKey {
	return sdk.OnceKey{Tenant: s.Message.Tenant, API: apiInbox, Key: s.Inbound.Key}
}

// Receive puts a message into the log and answers once it is there: then, and only then, its sender may be told that it was
// received. Unless an instance waits for it, its flow decides the rest. The same message again is answered with the first one's receipt and
// recorded as a duplicate. ErrUnknownTenant and ErrInvalid are final; after any other error the sender must send it again.
func (b *Inbox) Receive(ctx context.Context, m contract.Inbound) (contract.Receipt, error) {
	return b.receive(ctx, m, contract.InboundStatus{Key: keyOf(m)})
}

// receive is Receive for a message of which the key is known already, and the peer it comes from.
func (b *Inbox) receive(ctx context.Context, m contract.Inbound, known contract.InboundStatus) (contract.Receipt, error) {
	if err := b.complete(&m); err != nil {
		return contract.Receipt{}, err
	}
	now := b.now().UTC()
	content := inboxkey.Hash(string(m.Variables))
	s := start{m, contract.InboundStatus{
		Key: known.Key, Hash: hex.EncodeToString(content), Outcome: contract.InboxBuffered, Next: contract.InboxToCheck, From: known.From,
		Since: now, Until: now.Add(time.Duration(m.PatienceSeconds) * time.Second), Steps: []contract.InboxEvent{},
		InboxSearch: contract.InboxSearch{Attempt: 1, Silent: []string{}},
	}}
	first, created, err := b.begin(ctx, s, content)
	if errors.Is(err, sdk.ErrKeyReused) { // the same facts with another content: another message
		s.Inbound.Key = keyWithContent(s.Inbound.Key, m)
		first, created, err = b.begin(ctx, s, content)
	}
	if err != nil {
		return contract.Receipt{}, fmt.Errorf("inbox: the message is not in the log: %w", err)
	}
	if !created {
		b.repeated(ctx, s, first)
	}
	return contract.Receipt{InstanceKey: first, Duplicate: !created}, nil
}

// begin stores a message and returns the key of its receipt or its instance.
func (b *Inbox) begin(ctx context.Context, s start, content []byte) (key int64, created bool, err error) {
	if key, created, err = b.correlate(ctx, s); key != 0 {
		return key, created, err
	}
	instance, created, err := b.engine.CreateOnce(ctx, sdk.Once{OnceKey: s.onceKey(), BodyHash: content, ProcessID: contract.InboundMessage, Variables: s})
	if errors.Is(err, sdk.ErrKeyReused) {
		key, err = earlierReceipt(ctx, b, s)
		return key, false, err
	}
	return instance.Key, created, err
}

// repeated records a duplicate, as an instance that ends at once. The first one is safe whatever becomes of that.
func (b *Inbox) repeated(ctx context.Context, s start, first int64) {
	s.Inbound.Outcome, s.Inbound.Next, s.Inbound.Of = contract.InboxDuplicate, contract.InboxEnd, first
	s.Inbound.Reason = "it was received before"
	b.metrics.settled(s.Inbound.Outcome, s.Message.Channel)
	if _, err := b.engine.Create(ctx, contract.InboundMessage, s); err != nil {
		b.log.Warn("a duplicate of an inbound message could not be recorded", "of", first, "error", err)
	}
}

// complete refuses a message that nobody could deal with, and fills in what may be left out.
func (b *Inbox) complete(m *contract.Inbound) error {
	switch {
	case m.Tenant == "":
		return fmt.Errorf("%w: it names no tenant", ErrInvalid)
	case !b.serves(m.Tenant):
		return fmt.Errorf("%w %q", ErrUnknownTenant, m.Tenant)
	case m.Name == "":
		return fmt.Errorf("%w: it has no name", ErrInvalid)
	case m.Key == "" && len(m.Aliases) == 0:
		return fmt.Errorf("%w: message %q has no correlation key, and no alias that leads to one", ErrInvalid, m.Name)
	case m.PatienceSeconds < 0:
		return fmt.Errorf("%w: patienceSeconds is %d", ErrInvalid, m.PatienceSeconds)
	}
	if len(bytes.TrimSpace(m.Variables)) == 0 {
		m.Variables = json.RawMessage("{}")
	}
	var tidy bytes.Buffer
	if err := json.Compact(&tidy, m.Variables); err != nil || tidy.Bytes()[0] != '{' {
		return fmt.Errorf("%w: the variables of message %q are not a JSON object", ErrInvalid, m.Name)
	}
	m.Variables = tidy.Bytes()
	if m.Raw.ReceivedAt.IsZero() {
		m.Raw.ReceivedAt = b.now().UTC()
	}
	return nil
}

// keyOf is the public id of a message: the same for the same facts.
func keyOf(m contract.Inbound) string {
	if m.ID == "" {
		return uuid.NewString()
	}
	return inboxkey.Of(m).Key
}

// keyWithContent is the key of a message whose own key was taken by another content.
func keyWithContent(key string, m contract.Inbound) string {
	return hex.EncodeToString(inboxkey.Hash(key, string(m.Variables)))
}
