package sdk

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
)

// Receipt is what the engine keeps of a message that [Client.Correlate] has delivered.
type Receipt struct {
	// Variables are a JSON object that is not empty. [Client.LookupInstance] returns them for the message's key, and adds the
	// receiver's key as processInstanceKey.
	Variables any
	Memory    time.Duration // how long it is kept; the retention of idempotency keys if that is longer
	Indexed   bool          // [Client.LookupFirstMessage] finds it
	// JournalName, unless empty, and JournalVariables are a unique entry for the receiver's journal.
	JournalName      string
	JournalVariables any
}

// Correlate delivers a message only if an instance waits for it now; its TTL is ignored. The outcome is Correlated, Duplicate if its
// id has a receipt, or NotCorrelated if nothing happened. The error is ErrNotSupported on data format 1. After any other error the
// outcome is unknown: repeat the call, or use [Client.PublishRemembered] with the same id.
func (c *Client) Correlate(ctx context.Context, m Message, r Receipt) (PublishOutcome, error) {
	variables, variablesErr := object(m.Variables)
	receipt, receiptErr := object(r.Variables)
	entry, entryErr := object(r.JournalVariables)
	if err := errors.Join(variablesErr, receiptErr, entryErr); err != nil {
		return PublishOutcome{}, err
	}
	return publishOutcome(c.engine.Correlate(ctx, &enginepb.CorrelateRequest{
		Name: m.Name, CorrelationKey: m.CorrelationKey, MessageId: m.ID, Variables: variables,
		Memory: r.Memory.Milliseconds(), Receipt: receipt, Indexed: r.Indexed, JournalName: r.JournalName, JournalVariables: entry,
	}))
}

// LookupFirstMessage reads the receipt of the first indexed message with a name and a correlation key. The errors are those of
// [Client.Lookup].
func (c *Client) LookupFirstMessage(ctx context.Context, name, correlationKey string) (InstanceView, error) {
	v, err := c.lookup(ctx, &enginepb.LookupRequest{By: &enginepb.LookupRequest_FirstMessage{
		FirstMessage: &enginepb.FirstMessage{Name: name, CorrelationKey: correlationKey},
	}})
	if status.Code(err) == codes.InvalidArgument { // a gateway of a release without receipts
		err = fmt.Errorf("%w (%s)", ErrNotFound, status.Convert(err).Message())
	}
	return v, err
}
