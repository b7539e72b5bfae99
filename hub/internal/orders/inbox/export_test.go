package inbox

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
)

// Act runs an action about a message of an instance, and returns the message's status. instance is 0 for an orphan.
func (b *Inbox) Act(ctx context.Context, action contract.InboxAction, m contract.Inbound, instance int64) (contract.InboundStatus, error) {
	w := &work{Inbox: b, m: m, s: contract.InboundStatus{Instance: instance}}
	_, err := w.act(ctx, contract.InboxDecision{Action: action})
	return w.s, err
}
