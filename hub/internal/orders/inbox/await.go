package inbox

import (
	"context"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// Await says what became of a received message once that is known, or what is known of it after wait: for senders whose protocol
// wants an error at once for what nobody waits for. The outcome of a buffered message may still change.
func (b *Inbox) Await(ctx context.Context, instance int64, wait time.Duration) (contract.InboundStatus, error) {
	end := b.now().Add(wait)
	for {
		v, err := b.engine.LookupInstance(ctx, instance)
		if err != nil {
			return contract.InboundStatus{}, err
		}
		now, err := read(v.Variables)
		if err != nil {
			return contract.InboundStatus{}, err
		}
		looked := now.Inbound.Outcome != contract.InboxBuffered || now.Inbound.Next == contract.InboxWait
		if looked || v.Ended || !b.now().Before(end) {
			return now.Inbound, nil
		}
		select {
		case <-ctx.Done():
			return now.Inbound, nil
		case <-time.After(10 * time.Millisecond):
		}
	}
}
