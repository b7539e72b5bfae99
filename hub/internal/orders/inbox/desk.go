package inbox

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// ErrNotWaiting means that no message with this key waits for a decision. It is an [sdk.ErrNotFound].
var ErrNotWaiting = fmt.Errorf("inbox: no message with this key waits for a decision: %w", sdk.ErrNotFound)

// decisionTime is how long a caller waits to be told what came of a decision; it is carried out all the same.
const decisionTime = 5 * time.Second

// Register adds what peers call, PeerPath, to the endpoints of an HTTP listener. People decide by the operations API.
func (b *Inbox) Register(mux *http.ServeMux) { mux.HandleFunc("POST "+PeerPath, b.takeFromPeer) }

// Decide has a person's decision about a waiting message carried out, and tells what came of it, and whether the message is settled by it.
// The same decision, by its ActionID, may be given again: it counts once. ErrNotWaiting if there is no such message, or it is settled;
// context.DeadlineExceeded if nothing has come of it after some seconds.
func (b *Inbox) Decide(ctx context.Context, key string, d contract.InboxDecision) (got string, settled bool, err error) {
	o, err := b.engine.PublishRemembered(ctx, sdk.Message{
		Name: contract.MessageInboxDecision, CorrelationKey: key, ID: d.ActionID, Variables: contract.InboxMessage{Decision: d},
	}, memory)
	if err != nil {
		return "", false, err
	}
	if len(o.Instances) == 0 {
		return "", false, ErrNotWaiting
	}
	ctx, cancel := context.WithTimeout(ctx, decisionTime)
	defer cancel()
	for {
		v, err := b.engine.LookupInstance(ctx, o.Instances[0])
		if err != nil {
			return "", false, err
		}
		now, err := read(v.Variables)
		if err != nil {
			return "", false, err
		}
		steps := now.Inbound.Steps
		if i := slices.IndexFunc(steps, func(e contract.InboxEvent) bool { return e.ActionID == d.ActionID }); i >= 0 {
			return steps[i].Got, now.Inbound.Next == contract.InboxEnd, nil
		}
		select {
		case <-ctx.Done():
			return "", false, ctx.Err()
		case <-time.After(25 * time.Millisecond):
		}
	}
}
