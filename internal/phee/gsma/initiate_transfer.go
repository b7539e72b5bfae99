package gsma

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// transferring is what initiateTransfer and transactionState read.
type transferring struct {
	shape.Payment
	Retries  number `json:"paymentTransferRetry"`
	ServerID string `json:"serverCorrelationId"`
}

func (t transferring) correlationID() string { return CorrelationID(t.TransactionID) }

// InitiateTransfer serves initiateTransfer: send the transfer to the provider. Some flows send again when no answer comes: then the
// provider is asked first, and what it has already is not sent a second time.
func InitiateTransfer(c Connector) sdk.Handler { return c.sending("initiateTransfer", "transfer") }

// sending is a job that sends a transaction.
func (c Connector) sending(jobType, kind string) sdk.Handler {
	became := func(ctx context.Context, j sdk.Job[transferring]) sdk.MaybeUnknown[shape.Variables] {
		p, err := c.provider(j.Variables.Tenant)
		if err != nil {
			return sdk.NotSent[shape.Variables](err)
		}
		return c.conclude(ctx, j, c.transfer(p, j.Variables.Tenant, j.Variables.TransactionID).Query(ctx, ""))
	}
	return sdk.HandleResolving(jobType, became, sdk.Resolving[transferring, shape.Variables]{
		Key:   transferring.correlationID,
		Calls: transferring.Institution,
		Do: func(ctx context.Context, j sdk.Job[transferring]) sdk.MaybeUnknown[shape.Variables] {
			t := j.Variables
			p, err := c.provider(t.Tenant)
			if err != nil {
				return sdk.NotSent[shape.Variables](err)
			}
			transfer := c.transfer(p, t.Tenant, t.TransactionID)
			if t.Retries > 0 {
				if answer := transfer.Query(ctx, ""); answer.Outcome != contract.None {
					return c.conclude(ctx, j, answer)
				}
			}
			answer, err := transfer.Send(ctx, j.ProcessInstanceKey, gsma.TransferRequest{
				Type: kind, Payer: t.From(), Payee: t.To(), Amount: t.Sum(), Note: t.ChannelRequest.Value.Note,
			})
			busy := (*sdk.Busy)(nil)
			switch {
			case errors.As(err, &busy) || err != nil && j.Retries > 1:
				return sdk.NotSent[shape.Variables](err)
			case err != nil: // not sent now, but an earlier delivery may have been
				return sdk.Unknown[shape.Variables](err)
			}
			return c.conclude(ctx, j, answer)
		},
	})
}

// conclude turns the provider's answer into the job's outcome: a final one is told to the flow, a pending one is waited for by it.
func (c Connector) conclude(ctx context.Context, j sdk.Job[transferring], answer gsma.Answer) sdk.MaybeUnknown[shape.Variables] {
	t := j.Variables
	sent := shape.Variables{"paymentTransferRetry": t.Retries + 1, "gsmaCorrelationId": t.correlationID()}
	if answer.ServerCorrelationID != "" {
		sent["serverCorrelationId"] = answer.ServerCorrelationID
	}
	done, err := c.tell(ctx, t.Tenant, t.TransactionID, answer)
	switch {
	case err != nil:
		return sdk.Unknown[shape.Variables](err) // asked for again, and told again
	case done || answer.Accepted:
		return sdk.Done(sent)
	case answer.Outcome == contract.None && j.Retries > 1:
		return sdk.NotSent[shape.Variables](errors.New("the provider has no trace of the transfer; it is sent again under the same id"))
	case j.Retries > 1:
		return sdk.Unknown[shape.Variables](errors.New(answer.Reason))
	}
	return sdk.Done(sent) // the flow's timer decides when it is tried again
}
