package recovery

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/internal/ops"
)

// recoverExceptions receives the messages again that were open before an operator, or still looked for their payment. Their senders
// were told that they had arrived, and so repeat none. The next reconciliation opens the breaks again.
func (r *run) recoverExceptions(ctx context.Context) error {
	filters := []ops.InboundFilter{{Open: "true", WithoutBreaks: true}, {Outcome: string(contract.InboxBuffered), WithoutBreaks: true}}
	for _, filter := range filters {
		err := eachItem(ctx, r.old.Inbox, filter, func(listed ops.Inbound) error {
			if listed.Since < r.period().From {
				return nil
			}
			stored, err := r.old.InboundMessage(ctx, listed.Key)
			if err != nil {
				return err
			}
			return inbox.Recover(ctx, r.engine, *stored.Message, stored.Status)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
