package mpesa

import (
	"cmp"
	"context"
	"encoding/json"

	daraja "github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/plaintext"
	"github.com/payhub/payhub/internal/platform/providertext"
)

// maxPromptNote is the length of a prompt's TransactionDesc.
const maxPromptNote = 13

// prompt asks the customer for the money. M-PESA may confirm it as a paybill payment too, so its account is the operation's alias.
func (r *Rail) prompt(ctx context.Context, op rail.Operation) rail.Result {
	if op.Party.Type != "MSISDN" {
		return rejected(contract.CodePartyNotFound, "M-PESA needs a phone number")
	}
	answer, err := r.client.Push(ctx, daraja.PushRequest{
		TransactionID: op.Reference, Phone: op.Party.ID, Reference: op.Alias, CallbackURL: op.CallbackURL,
		Note:   plaintext.Of(op.Description, maxPromptNote),
		Amount: contract.Amount{Value: op.Amount.Decimal(), Currency: string(op.Amount.Currency)},
	})
	if err != nil {
		return failure(err)
	}
	result := promptResult(answer)
	result.Busy = isRateLimited(answer.Fault)
	return result
}

// followPrompt keeps a receipt that the operation already has, because version 1 of the query returns none.
func (r *Rail) followPrompt(ctx context.Context, op rail.Operation) rail.Result {
	result := r.queryPrompt(ctx, cmp.Or(op.ProviderRequestID, op.ProviderReference))
	hasReceipt := op.ProviderReference != "" && op.ProviderReference != result.ProviderReference
	if result.NoReceipt && hasReceipt {
		result.ProviderReference, result.NoReceipt = op.ProviderReference, false
	}
	return result
}

func (r *Rail) queryPrompt(ctx context.Context, checkoutRequestID string) rail.Result {
	if checkoutRequestID == "" {
		return rail.Result{Reason: "M-PESA has not acknowledged the prompt, so only its callback can give the outcome"}
	}
	return promptResult(r.client.Query(ctx, checkoutRequestID))
}

func promptResult(a daraja.Answer) rail.Result {
	switch {
	case a.Outcome == contract.Done && receiptNumber.MatchString(a.Receipt):
		return rail.Result{State: rail.Done, ProviderReference: a.Receipt}
	case a.Outcome == contract.Done:
		return rail.Result{State: rail.Done, ProviderReference: a.CheckoutRequestID, NoReceipt: true}
	case a.Outcome == contract.Rejected:
		return rail.Result{State: rail.Rejected, Code: a.Code, Reason: a.Reason, ProviderReference: a.CheckoutRequestID}
	case a.Accepted:
		return rail.Result{State: rail.Pending, ProviderReference: a.CheckoutRequestID, NoReceipt: true}
	case a.Fault != nil:
		return rail.Result{Reason: "M-PESA returned " + describe(a.Fault)}
	}
	return rail.Result{Reason: providertext.Append("M-PESA gave no usable response about the prompt", providertext.Of(a.Cause))}
}

// readPrompt takes the outcome from a query. Only the callback has the amount, and version 1 of the query lacks the receipt too.
func (r *Rail) readPrompt(ctx context.Context, op rail.Operation, body []byte) rail.Result {
	var message struct {
		Body struct {
			StkCallback struct {
				CheckoutRequestID string
				CallbackMetadata  struct{ Item parameters }
			}
		}
	}
	err := json.Unmarshal(body, &message)
	id, items := message.Body.StkCallback.CheckoutRequestID, message.Body.StkCallback.CallbackMetadata.Item
	receipt := items["MpesaReceiptNumber"]
	known := op.ProviderReference
	otherPrompt := known != "" && known != id && known != receipt
	if err != nil || id == "" || otherPrompt {
		return rail.Result{Reason: "the callback is not about this prompt"}
	}
	var claimed rail.Result
	if receiptNumber.MatchString(receipt) {
		claimed = paid(op, receipt, items["Amount"])
	}
	if claimed.State == rail.Mismatch { // no query has the amount, so a later one would call the prompt done
		return claimed
	}
	confirmed := r.queryPrompt(ctx, id)
	switch {
	case confirmed.State == rail.Done && claimed.State == rail.Done:
		return claimed
	case confirmed.State == rail.Rejected:
		return confirmed
	}
	return rail.Result{State: rail.Pending, ProviderReference: id, NoReceipt: true, Receipt: claimed.ProviderReference}
}
