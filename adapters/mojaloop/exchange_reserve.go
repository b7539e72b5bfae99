package mojaloop

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// exchangeReserve serves contract.JobExchangeReserve: have an exchange reserved for a transfer. When there was no answer it is sent again,
// in case it never arrived, and asked about, in case the answer did not.
func exchangeReserve(all Participants, engine Keys) sdk.Handler {
	return serve(all, contract.JobExchangeReserve, func(r contract.ExchangeReserve) string { return r.Tenant },
		func(ctx context.Context, t task[contract.ExchangeReserve]) sdk.Outcome[answer] {
			r := t.request
			ids, ok := exchangeIDs(r.TransactionID)
			if !ok {
				return refuse(fspiop.CodeValidation)
			}
			expires, err := pointInTime(r.Expiration)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			if r.Attempt == 0 && uncovered(ctx, t.Participant, engine, r) {
				return sdk.Done(answer{Result: contract.SchemeResult{Result: contract.Result{
					Outcome: contract.Rejected, Code: contract.CodeInsufficientFunds, Reason: "the payer's balance does not cover the conversion",
				}}})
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

// uncovered reports whether the hold that follows a reservation is bound to fail. The reservation would use the tenant's net debit cap
// until it expires. In any doubt the hold decides.
func uncovered(ctx context.Context, p *Participant, engine Lookup, r contract.ExchangeReserve) bool {
	if p.LacksFunds == nil {
		return false
	}
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: p.Tenant, API: apiTransfer, Key: r.TransactionID})
	var v struct {
		Payer contract.LookupResult `json:"payerLookup"`
		Hold  contract.Result       `json:"hold"` // a tenant's own flow may hold first
	}
	if err != nil || json.Unmarshal(view.Variables, &v) != nil || v.Hold.Outcome != "" {
		return false
	}
	amount, err := money.Parse(r.Exchange.Source.Value, r.Exchange.Source.Currency)
	return err == nil && p.LacksFunds(ctx, v.Payer.Account, amount)
}
