package mojaloop

import (
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// bulkTell serves contract.JobBulkTell: pass on to each transfer of a bulk what the scheme said of it, as a PATCH does for a single one.
// One that does not hear it asks for itself.
func bulkTell(all Participants, engine JobEngine) sdk.Handler {
	return serve(all, contract.JobBulkTell, func(r contract.BulkNews) string { return r.Tenant },
		func(ctx context.Context, t task, in contract.BulkNews) sdk.Outcome[answer] {
			_, parts, err := t.bulk(ctx, engine, fspiop.BulkTransfers, in.BulkID)
			if err != nil {
				return sdk.NotSent[answer](err)
			}
			own := map[string]bool{} // whoever speaks of a bulk has no say about other transfers
			for _, one := range parts {
				own[one.Key] = true
			}
			group, running := errgroup.WithContext(ctx)
			group.SetLimit(partsAtOnce)
			for _, transfer := range in.Transfers {
				if !own[transfer.TransferID] {
					continue
				}
				group.Go(func() error {
					if err := t.legs.notifyPart(running, in, transfer); !errors.Is(err, errPass) {
						return err
					}
					return t.Fallback.Notify(running, engine, in, transfer)
				})
			}
			if err := group.Wait(); err != nil {
				return sdk.NotSent[answer](err)
			}
			return sdk.Done(answer{Result: contract.SchemeResult{Result: contract.Result{Outcome: contract.Done}}})
		})
}
