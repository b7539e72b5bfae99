package mojaloop

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Confirm asks a payer whether the terms are accepted. Nil accepts: the payer has said so to the channel that sent the payment.
type Confirm func(ctx context.Context, tenant, transactionID string, terms shape.Raw) (accepted bool, err error)

// PayerRequestConfirm serves payer-request-confirm-{dfsp}, and answers accept-quote to its own flow as the original does. Terms of another
// amount than the payer asked for are declined: what is held is what was asked for.
func PayerRequestConfirm(dfsp string, in *Inbound, confirm Confirm) sdk.Handler {
	type input struct {
		shape.Payment
		Terms   shape.Text[shape.Raw] `json:"payeeQuoteResponse"`
		Charges bool                  `json:"quoteHasCharges"` // the payee's fee and commission explain another transfer amount
	}
	return sdk.Handle("payer-request-confirm-"+dfsp, func(ctx context.Context, j sdk.Job[input]) sdk.Outcome[shape.Variables] {
		v := j.Variables
		accepted := v.Charges || asked(v.Payment, v.Terms)
		if accepted && confirm != nil {
			var err error
			if accepted, err = confirm(ctx, v.Tenant, v.TransactionID, v.Terms.Value); err != nil {
				return sdk.NotSent[shape.Variables](err)
			}
		}
		answer := shape.Variables{"payerConfirmed": accepted}
		if err := in.send(ctx, v.Tenant, v.Tenant, MessageAcceptQuote, v.TransactionID, answer, j.IdempotencyKey); err != nil {
			return sdk.NotSent[shape.Variables](err)
		}
		return sdk.Done(answer)
	})
}

// asked says whether the terms are of the amount that was asked for. More is not what the payer wants to pay, and not what is held.
func asked(p shape.Payment, terms shape.Text[shape.Raw]) bool {
	var quote struct {
		TransferAmount shape.Amount `json:"transferAmount"`
	}
	if !terms.Set || json.Unmarshal(terms.Value, &quote) != nil || quote.TransferAmount.Value == "" {
		return true // nothing is said about it
	}
	wanted, err := shape.Money(p.Sum())
	if err != nil {
		return false
	}
	got, err := shape.Money(quote.TransferAmount.Amount)
	return err == nil && got == wanted
}
