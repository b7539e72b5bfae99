package mpesa

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/phee/sendings"
	"github.com/payhub/payhub/connectors/phee/shape"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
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
		pushes := c.pushes(t.Tenant, t.TransactionID)
		number, err := pushes.Announce(ctx, j.ProcessInstanceKey)
		switch {
		case errors.Is(err, sendings.ErrOpen): // its callback may still come, and names the payment
			return sdk.Done(t.sent(mpesa.Answer{
				Result:            contract.Result{Outcome: contract.Unknown, Source: shape.SourceScheme, Reason: err.Error()},
				CheckoutRequestID: t.CheckoutID,
			}))
		case errors.Is(err, sendings.ErrClosed):
			return sdk.Done(t.sent(refusedBefore))
		case err != nil:
			return sdk.NotSent[shape.Variables](err)
		}
		answer, err := p.Push(ctx, t.push())
		if err != nil {
			return sdk.NotSent[shape.Variables](errors.Join(err, pushes.Void(ctx, number, j.ProcessInstanceKey)))
		}
		if answer.Outcome == contract.Rejected {
			if err := pushes.Refused(ctx, number, j.ProcessInstanceKey); err != nil {
				j.Log.Warn("the engine could not be told that the push was refused; it is not sent again either way", "error", err)
			}
		}
		if answer.CheckoutRequestID != "" {
			// Bound before the job ends: a callback may come at once, to any replica. The variable keeps it as well.
			if err := c.remember(ctx, t.Tenant, answer.CheckoutRequestID, j.ProcessInstanceKey); err != nil {
				j.Log.Warn("the engine could not be told M-PESA's id of the push; its callback brings it again", "error", err)
			}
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
