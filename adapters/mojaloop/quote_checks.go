package mojaloop

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/retry"
)

// checkQuote runs the payee's hooks on the amount before our fees, and waits for their result.
func checkQuote(ctx context.Context, p *Participant, r quoteReply) (contract.HookRun, error) {
	if p.legs == nil {
		return contract.HookRun{}, nil
	}
	amounts, _ := payeeAmounts(r.Body) // after an error there is no amount, and so there are no terms
	terms, payable := incomingTerms(p.Tenant, r.Body, fspiop.TransfersPost{
		TransferID: r.Body.TransactionID, Amount: amountOf(amounts.TransferAmount),
		PayerFSP: cmp.Or(r.Destination, r.Body.Payer.PartyIDInfo.FSPID), PayeeFSP: p.FSPID,
	})
	if !payable {
		return contract.HookRun{}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, lease/2)
	defer cancel()
	for range (retry.Backoff{Min: 20 * time.Millisecond}).Attempts(ctx) {
		run, err := p.legs.starts.CheckQuote(ctx, r.Body.QuoteID, terms, payment.Leg{Account: r.payee.Account, Name: r.payee.Name})
		if err != nil || run.Outcome != "" {
			return run, err
		}
	}
	return contract.HookRun{}, fmt.Errorf("the payee's fees hook is still running: %w", ctx.Err())
}

// withholdsPromise reports whether a quote leaves out what the payee receives, because only the transfer's flow knows that.
func withholdsPromise(ctx context.Context, p *Participant, quote fspiop.QuotesPost) bool {
	if p.legs == nil {
		return false
	}
	return p.legs.starts.WithholdsPromise(ctx, p.Tenant, isNetQuote(quote))
}
