package mojaloop

import (
	"context"
	"net/http"
	"net/url"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// transactionQuery serves contract.JobTransactionQuery: ask the payer's institution what became of a payment (API §6.8.3.1). Before, the
// payment's id leads to who asks: the answer counts from that institution only.
func transactionQuery(all Participants, engine Keys) sdk.Handler {
	return serve(all, contract.JobTransactionQuery, func(r contract.TransactionQuery) string { return r.Tenant },
		func(ctx context.Context, t task, r contract.TransactionQuery) sdk.Outcome[answer] {
			if err := t.BindRequest(ctx, engine, r.TransactionID, t.job.ProcessInstanceKey); err != nil {
				return sdk.NotSent[answer](err)
			}
			return t.deliver(ctx, message{
				method: http.MethodGet, resource: fspiop.Transactions, path: "/" + url.PathEscape(r.TransactionID), version: fspiop.V1_0, // it has no later one
				destination: r.Destination,
			}, contract.SchemeResult{})
		})
}
