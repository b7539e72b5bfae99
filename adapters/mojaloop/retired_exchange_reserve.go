package mojaloop

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// exchangeReserve serves contract.JobExchangeReserve: have an exchange reserved for a transfer. When there was no answer it is sent again,
// in case it never arrived, and asked about, in case the answer did not.
func exchangeReserve(all Participants, engine Keys) sdk.Handler {
	return serve(all, contract.JobExchangeReserve, func(r contract.ExchangeReserve) string { return r.Tenant },
		func(ctx context.Context, t task, r contract.ExchangeReserve) sdk.Outcome[answer] {
			ids, ok := exchangeIDs(r.TransactionID)
			if !ok {
				return refuse(fspiop.CodeValidation)
			}
			expires, err := pointInTime(r.Expiration)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			if err := t.leadsHere(ctx, engine, ids.conversion); err != nil {
				return sdk.NotSent[answer](err)
			}
			result := contract.SchemeResult{QuoteID: ids.conversion}
			reserve := message{
				method: http.MethodPost, resource: fspiop.FXTransfers, version: fspiop.V2_0, destination: r.Exchange.Provider,
				body: fspiop.FXTransfersPost{
					CommitRequestID: ids.conversion, DeterminingTransferID: r.TransactionID, InitiatingFSP: t.FSPID, CounterPartyFSP: r.Exchange.Provider,
					AmountType: "RECEIVE", SourceAmount: fxMoney(r.Exchange.Source), TargetAmount: fxMoney(r.Exchange.Target),
					Condition: r.Exchange.Condition, Expiration: fspiop.FormatDateTime(expires),
				},
			}
			if r.Attempt == 0 {
				return t.deliver(ctx, reserve, result)
			}
			if what, err := t.send(ctx, reserve); what == notSent {
				return sdk.NotSent[answer](err)
			}
			return t.deliver(ctx, message{
				method: http.MethodGet, resource: fspiop.FXTransfers, path: "/" + ids.conversion, version: fspiop.V2_0, destination: r.Exchange.Provider,
			}, result)
		})
}
