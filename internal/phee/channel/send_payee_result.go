package channel

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

type payeeResult struct {
	TransactionID string `json:"transactionId"`
	Tenant        string `json:"tenantId"`
}

// payee serves a job by which a payee's flow tells the payer's how it went, as message transferResponse.
func payee(jobType string, inbox shape.Inbox, variables func() shape.Variables) sdk.Handler {
	return sdk.Handle(jobType, func(ctx context.Context, j sdk.Job[payeeResult]) sdk.Outcome[shape.Variables] {
		id := j.Variables.TransactionID
		if err := shape.Send(ctx, inbox, j.Variables.Tenant, contract.ChannelPeer, jobType, "transferResponse", id, variables(), jobType); err != nil {
			return sdk.NotSent[shape.Variables](err)
		}
		return sdk.Done(shape.Variables{})
	})
}
