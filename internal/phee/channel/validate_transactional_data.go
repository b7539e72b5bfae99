package channel

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Validate serves validate-transactional-data: a payer, a payee that is someone else, and an amount that its currency can have.
func Validate() sdk.Handler {
	return sdk.Handle("validate-transactional-data", func(_ context.Context, j sdk.Job[shape.Payment]) sdk.Outcome[shape.Variables] {
		reason := invalid(j.Variables)
		if reason == "" {
			return sdk.Done(shape.Variables{"isTxnValid": true})
		}
		result := contract.Result{Outcome: contract.Rejected, Code: contract.CodeInvalidRequest, Reason: reason}
		return sdk.Done(shape.Variables{
			"isTxnValid": false, shape.VarError: shape.Refusal(result, shape.PayerSide),
			contract.VarPayerLookup: contract.LookupResult{Result: result},
		})
	})
}

// invalid says what is wrong with a payment, "" when nothing is.
func invalid(p shape.Payment) string {
	from, to := p.From(), p.To()
	switch {
	case p.TransactionID == "":
		return "the payment has no transactionId"
	case from.ID == "":
		return "the payer has no identifier"
	case to.ID == "":
		return "the payee has no identifier"
	case from == to:
		return "payer and payee are the same"
	}
	if _, err := shape.Money(p.Sum()); err != nil {
		return err.Error()
	}
	return ""
}
