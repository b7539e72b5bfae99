package dfsp

import (
	"context"
	"net/url"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// transferQuery serves contract.JobTransferQuery: ask the scheme what became of a transfer (API §6.7.3.1).
func transferQuery(all mojaloop.Participants) sdk.Handler {
	return serve(all, contract.JobTransferQuery, func(v contract.Request[contract.TransferQuery]) string { return v.Request.Tenant },
		func(ctx context.Context, t task, v contract.Request[contract.TransferQuery]) sdk.Outcome[answer] {
			in := v.Request
			return t.complete(t.Get(ctx, fspiop.Transfers, t.Version, in.Destination, "/"+url.PathEscape(in.TransferID)), contract.SchemeResult{})
		})
}
