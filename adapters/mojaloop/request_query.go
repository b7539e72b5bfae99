package mojaloop

import (
	"context"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// requestQuery serves contract.JobRequestQuery: ask the scheme what became of a request to pay (API §6.4.3.1).
func requestQuery(all Participants) sdk.Handler {
	return serve(all, contract.JobRequestQuery, func(r contract.RequestQuery) string { return r.Tenant },
		func(ctx context.Context, t task, in contract.RequestQuery) sdk.Outcome[answer] {
			return t.ask(ctx, fspiop.TransactionRequests, in.RequestID, in.Destination)
		})
}
