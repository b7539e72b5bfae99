package cli

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/ams/reaper"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
)

// sweepEvery is how often payments that ended in doubt are looked for, and how long ago they must have ended: a response that was
// on its way settles most of them.
const sweepEvery = 2 * time.Minute

// startHoldSweep starts a hold check for every payment whose flow has ended with a hold open. Several nodes may sweep at once.
func (n *node) startHoldSweep(ctx context.Context, client *sdk.Client, store *ops.Store) {
	if store == nil {
		return
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(sweepEvery):
			}
			if err := sweepHolds(ctx, client, store); err != nil && ctx.Err() == nil {
				n.log.Warn("the holds of ended payments could not be checked; this is repeated", "error", err)
			}
		}
	}()
	n.onStop("sweep of open holds", func(context.Context) error {
		stop()
		<-ended
		return nil
	})
}

func sweepHolds(ctx context.Context, client *sdk.Client, store *ops.Store) error {
	before := time.Now().Add(-sweepEvery).UnixMilli()
	for page := (ops.Page{Limit: 1000}); ; {
		list, err := store.Transfers(ctx, ops.TransferFilter{States: []string{string(contract.InDoubt)}}, page)
		if err != nil {
			return err
		}
		for _, t := range list.Items {
			if t.EndedAt == 0 || t.EndedAt > before || t.Late != nil {
				continue
			}
			view, err := client.LookupInstance(ctx, t.InstanceKey)
			if err == nil {
				err = reaper.CheckEnded(ctx, client, view)
			}
			if err != nil && !errors.Is(err, sdk.ErrNotFound) {
				return err
			}
		}
		if page.After = list.Next; list.Next == "" {
			return nil
		}
	}
}
