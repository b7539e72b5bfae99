package mpesa

import (
	"context"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// collecting is what the jobs of this package read. What stands in channelRequest counts before mpesaChannelRequest, because
// the hub checked it.
type collecting struct {
	shape.Payment
	Request    shape.Text[daraja] `json:"mpesaChannelRequest"`
	CheckoutID string             `json:"mpesaTransactionId"`
	Retries    number             `json:"mpesaTransactionStatusRetryCount"`
	Timer      string             `json:"timer"`
}

// daraja is a push in M-PESA's words, as far as it says something of the payment.
type daraja struct {
	PhoneNumber, PartyA, AccountReference, TransactionDesc string
	Amount                                                 shape.Amount
}

// push is what to ask the customer for.
func (t collecting) push() mpesa.PushRequest {
	r := mpesa.PushRequest{
		TransactionID: t.TransactionID, Phone: t.From().ID, Amount: t.Sum(), Reference: t.To().ID, Note: t.ChannelRequest.Value.Note,
	}
	said := t.Request.Value
	r.Phone = first(r.Phone, said.PhoneNumber, said.PartyA)
	r.Reference, r.Note = first(said.AccountReference, r.Reference), first(r.Note, said.TransactionDesc)
	if r.Amount.Value == "" {
		r.Amount = contract.Amount{Value: said.Amount.Value, Currency: "KES"} // M-PESA's words name none
	}
	return r
}

func first(texts ...string) string {
	for _, text := range texts {
		if text != "" {
			return text
		}
	}
	return ""
}

// InitTransfer serves init-transfer: ask the customer's phone to pay. The flow goes on to wait; what it waits for is the customer.
func InitTransfer(c Connector) sdk.Handler {
	do := func(ctx context.Context, j sdk.Job[collecting]) sdk.Outcome[shape.Variables] {
		t := j.Variables
		p, err := c.provider(t.Tenant)
		if err != nil {
			return sdk.NotSent[shape.Variables](err)
		}
		answer, err := c.collection(p, t.Tenant, t.TransactionID).Push(ctx, j.ProcessInstanceKey, t.push(), j.Log)
		if err != nil {
			return sdk.NotSent[shape.Variables](err)
		}
		return sdk.Done(t.sent(answer))
	}
	return sdk.HandleWith("init-transfer", sdk.Handling[collecting, shape.Variables]{Do: do, Calls: collecting.Institution})
}

// sent is what the flow is told after a push. A refusal fails it at once; anything else is waited for.
func (t collecting) sent(answer mpesa.Answer) shape.Variables {
	refused := answer.Outcome == contract.Rejected
	timer := t.Timer
	if timer == "" {
		timer = firstTimer
	}
	return collected(answer).With(shape.Variables{
		shape.VarTransactionFailed: refused, shape.VarCreateFailed: refused, varRetries: 0, varTimer: timer,
	})
}
