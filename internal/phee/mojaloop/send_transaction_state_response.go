package mojaloop

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// SendTransactionStateResponse serves send-transaction-state-response-{dfsp}: tell the payee's DFSP how its request to pay stands.
func SendTransactionStateResponse(dfsp string, scheme Scheme) sdk.Handler {
	type input struct {
		Tenant        string                             `json:"tenantId"`
		TransactionID string                             `json:"transactionId"`
		Asker         string                             `json:"initiatorFspId"`
		State         string                             `json:"transactionState"`
		Failed        bool                               `json:"transactionRequestFailed"`
		Error         shape.Text[shape.ErrorInformation] `json:"errorInformation"`
	}
	return request[input]{
		jobType: "send-transaction-state-response-" + dfsp, must: true,
		send: func(ctx context.Context, _ sdk.JobInfo, in input) error {
			answer := TransactionAnswer{Tenant: in.Tenant, TransactionID: in.TransactionID, To: in.Asker, State: in.State}
			if answer.State == "" {
				answer.State = "RECEIVED"
			}
			if in.Failed {
				answer.Error = reason(in.Error, "4000", "the payer's DFSP rejected the request")
			}
			return scheme.AnswerTransaction(ctx, answer)
		},
		answer: func(in input) shape.Variables { return shape.Variables{} },
	}.handler()
}
