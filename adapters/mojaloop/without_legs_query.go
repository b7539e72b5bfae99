package mojaloop

import (
	"context"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// transferQuery serves contract.JobTransferQuery: ask the scheme what became of a transfer (API §6.7.3.1).
func transferQuery(all Participants) sdk.Handler {
	return serve(all, contract.JobTransferQuery, func(r contract.TransferQuery) string { return r.Tenant },
		func(ctx context.Context, t task, in contract.TransferQuery) sdk.Outcome[answer] {
			return t.ask(ctx, fspiop.Transfers, in.TransferID, in.Destination)
		})
}
