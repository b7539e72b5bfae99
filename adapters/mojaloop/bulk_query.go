package mojaloop

import (
	"context"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// bulkQuery serves contract.JobBulkQuery: ask the scheme what became of a bulk of transfers (API §6.10.3.1).
func bulkQuery(all Participants) sdk.Handler {
	return serve(all, contract.JobBulkQuery, func(r contract.BulkQuery) string { return r.Tenant },
		func(ctx context.Context, t task, in contract.BulkQuery) sdk.Outcome[answer] {
			return t.ask(ctx, fspiop.BulkTransfers, in.BulkID, in.Destination)
		})
}
