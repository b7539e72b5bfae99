package mojaloop

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// quoting is what quote reads.
type quoting struct {
	shape.Payment
	PayeeFSP string `json:"partyLookupFspId"`
	QuoteID  string `json:"quoteId"`
	Retries  int    `json:"quoteRetryCount"`
}

// id is the quote's id: the one that was sent before, else derived.
func (q quoting) id() string {
	if q.QuoteID != "" {
		return q.QuoteID
	}
	return QuoteID(q.TransactionID)
}

// Quote serves quote-{dfsp}: ask the payee's DFSP for its terms. The quote's id derives from the transaction; the original draws
// one. The flow waits for the answer by it, so a refusal at once goes the same way.
func Quote(dfsp string, scheme Scheme, in *Inbound) sdk.Handler {
	return request[quoting]{
		jobType: "quote-" + dfsp,
		send: func(ctx context.Context, j sdk.JobInfo, q quoting) error {
			request := q.ChannelRequest.Value
			return scheme.RequestQuote(ctx, QuoteRequest{
				Tenant: q.Tenant, QuoteID: q.id(), TransactionID: q.TransactionID, InstanceKey: j.ProcessInstanceKey, To: q.PayeeFSP,
				Payer: q.From(), Payee: q.To(), Amount: q.Sum(), Type: request.TransactionType, Note: request.Note, ChannelRequest: request.Body,
			})
		},
		refused: func(ctx context.Context, q quoting, e shape.ErrorInformation) error {
			return in.QuoteAnswered(ctx, QuoteAnswered{Tenant: q.Tenant, QuoteID: q.id(), From: q.Tenant, Error: &e})
		},
		answer: func(q quoting) shape.Variables {
			return shape.Variables{shape.VarQuoteID: q.id(), shape.VarQuoteRetries: q.Retries + 1}
		},
	}.handler()
}
