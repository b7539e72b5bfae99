package inbox

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// aboutParty reports whether the message is a response to the lookup of a party or a currency provider. It does not name the request,
// so the next such lookup would take it if it stayed buffered.
func (w *work) aboutParty() bool {
	return w.m.Name == contract.MessageParties || w.m.Name == contract.MessageServices
}

// offerBriefly gives a buffered party response contract.UnclaimedPartyTTL to be taken, and withdraws it then. New lookups of the party
// wait for the end of this job before they send their request.
func (w *work) offerBriefly(ctx context.Context) (settled bool, err error) {
	key := sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APIUnclaimed, Key: contract.UnclaimedPartyKey(w.key(), w.now())}
	if _, err := w.engine.BindShared(ctx, key, w.self); err != nil {
		return false, err
	}
	repeat := w.published() // a duplicate, which tells who got the first
	repeat.Variables = w.m.Variables
	for pause, left := 10*time.Millisecond, min(w.left(), contract.UnclaimedPartyTTL); left > 0; pause, left = pause*2, left-pause {
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-time.After(min(pause, left)):
		}
		o, err := w.engine.PublishRemembered(ctx, repeat, memory)
		if err != nil {
			return false, err
		}
		if len(o.Instances) > 0 {
			return w.taken(ctx, o)
		}
	}
	settled, _, err = w.withdraw(ctx)
	return settled, err
}
