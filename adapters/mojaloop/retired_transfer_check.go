package mojaloop

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/late"
)

// transferCheck serves contract.JobTransferCheck: is the transfer the one that was quoted, and in time (API §6.7.2.3)? The quote is read
// at the leader of the log, whether its instance runs or has ended.
//
// A transfer that pays a request of ours is found by that request from then on: the request itself never sees the transfer.
func transferCheck(all Participants, engine Keys) sdk.Handler {
	return serve(all, contract.JobTransferCheck, func(r incoming) string { return r.Tenant },
		func(ctx context.Context, t task, in incoming) sdk.Outcome[answer] {
			packet, err := ilp.Parse(in.Body.ILPPacket)
			if err != nil {
				return refuse(fspiop.CodeValidation)
			}
			id, _ := packet.IDs()
			quote, err := t.quote(ctx, engine, id)
			switch {
			case errors.Is(err, sdk.ErrNotFound):
				return refuse(fspiop.CodeQuoteNotFound)
			case errors.Is(err, errNoTerms) && t.job.Retries > 1:
				return sdk.NotSentFor[answer](err, 200*time.Millisecond)
			case errors.Is(err, errNoTerms):
				return refuse(fspiop.CodeQuoteNotFound)
			case err != nil:
				return sdk.NotSent[answer](err)
			}
			if code := t.compare(in, packet, quote, t.Now()); code != "" {
				return refuse(code)
			}
			switch fits, err := claimQuote(ctx, t.Participant, engine, quote, in.Body.TransferID, t.job.ProcessInstanceKey); {
			case err != nil:
				return sdk.NotSent[answer](err)
			case !fits:
				return refuse(fspiop.CodeValidation)
			}
			return sdk.Done(answer{Result: contract.SchemeResult{
				Result: contract.Result{Outcome: contract.Done, Reference: id}, QuoteID: id, Account: quote.PayeeLookup.Account,
			}})
		})
}

// PaysRequest links the request to pay that a quote follows to the transfer's instance. fits is false when the request asks for something else, or
// when another transfer has paid it or still may. A quote that follows no request fits.
func (p *Participant) PaysRequest(ctx context.Context, engine Keys, quote fspiop.QuotesPost, instance int64) (fits bool, err error) {
	if !followsRequest(quote) {
		return true, nil
	}
	id := cmp.Or(quote.TransactionRequestID, quote.TransactionID)
	switch request, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: p.Tenant, API: apiTransactionRequest, Key: id}); {
	case errors.Is(err, sdk.ErrNotFound): // the payer may name the transaction in its answer: it is compared when the request is read
	case err != nil:
		return false, err
	default:
		var due contract.Due
		_ = json.Unmarshal(request.Variables, &due) // what cannot be read is the same as nothing else
		payee := quote.Payee.PartyIDInfo
		paid, err := payeeAmounts(quote)
		if err != nil || !due.Same(contract.Due{
			Payee:  contract.Party{Type: payee.PartyIDType, ID: payee.PartyIdentifier, SubID: payee.PartySubIDOrType},
			Amount: paid.TransferAmount,
		}) {
			return false, nil
		}
	}
	last, next, err := late.LastAttempt(ctx, engine, p.Tenant, id)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
	case err != nil:
		return false, err
	case last.State != contract.Aborted:
		return last.Instance == instance, nil // the same transfer may be checked twice
	}
	err = engine.Bind(ctx, next, instance)
	if errors.Is(err, sdk.ErrKeyReused) {
		return false, nil
	}
	return err == nil, err
}
