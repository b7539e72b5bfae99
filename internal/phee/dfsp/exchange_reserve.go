package dfsp

import (
	"context"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// exchangeReserve serves contract.JobExchangeReserve: have an exchange reserved for a transfer. When there was no answer it is sent again,
// in case it never arrived, and asked about, in case the answer did not.
func exchangeReserve(all mojaloop.Participants, engine mojaloop.Keys) sdk.Handler {
	return serve(all, contract.JobExchangeReserve, func(v contract.Request[contract.ExchangeReserve]) string { return v.Request.Tenant },
		func(ctx context.Context, t task, v contract.Request[contract.ExchangeReserve]) sdk.Outcome[answer] {
			r := v.Request
			ids, ok := exchangeIDs(r.TransactionID)
			if !ok {
				return refuse(fspiop.CodeValidation)
			}
			expires, err := mojaloop.PointInTime(r.Expiration)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			if err := t.BindRequest(ctx, engine, ids.conversion, t.job.ProcessInstanceKey); err != nil {
				return sdk.NotSent[answer](err)
			}
			result := contract.SchemeResult{QuoteID: ids.conversion}
			provider := r.Exchange.Provider
			sent := t.Post(ctx, fspiop.FXTransfers, fspiop.V2_0, provider, fspiop.FXTransfersPost{
				CommitRequestID: ids.conversion, DeterminingTransferID: r.TransactionID, InitiatingFSP: t.FSPID, CounterPartyFSP: provider,
				AmountType: "RECEIVE", SourceAmount: fxMoney(r.Exchange.Source), TargetAmount: fxMoney(r.Exchange.Target),
				Condition: r.Exchange.Condition, Expiration: fspiop.FormatDateTime(expires),
			}, mojaloop.ISOFields{})
			if r.Attempt == 0 {
				return t.complete(sent, result)
			}
			if sent.Undelivered() {
				return sdk.NotSent[answer](sent.Err)
			}
			return t.complete(t.Get(ctx, fspiop.FXTransfers, fspiop.V2_0, provider, "/"+ids.conversion), result)
		})
}
