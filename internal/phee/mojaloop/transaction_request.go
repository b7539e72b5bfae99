package mojaloop

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// TransactionRequestWorker serves transaction-request-{dfsp}: ask the payer's DFSP to have its customer pay.
func TransactionRequestWorker(dfsp string, scheme Scheme, in *Inbound) sdk.Handler {
	type input struct {
		shape.Payment
		PayerFSP string `json:"partyLookupFspId"`
		Retries  int    `json:"transactionRequestRetryCount"`
	}
	return request[input]{
		jobType: "transaction-request-" + dfsp,
		send: func(ctx context.Context, _ sdk.JobInfo, i input) error {
			return scheme.RequestTransaction(ctx, TransactionRequest{
				Tenant: i.Tenant, TransactionID: i.TransactionID, To: i.PayerFSP, Payer: i.From(), Payee: i.To(),
				Amount: i.Sum(), Type: i.ChannelRequest.Value.TransactionType,
			})
		},
		refused: func(ctx context.Context, i input, e shape.ErrorInformation) error {
			return in.TransactionAnswered(ctx, TransactionAnswered{Tenant: i.Tenant, TransactionID: i.TransactionID, From: i.Tenant, Error: &e})
		},
		answer: func(i input) shape.Variables {
			return shape.Variables{"transactionRequestRetryCount": i.Retries + 1}
		},
	}.handler()
}
