package mojaloop

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// PayeeQuoteResponse serves payee-quote-response-{dfsp}: answer a quote with packet and condition. What was said stays in the
// instance: it is said again when the quote is asked for again.
func PayeeQuoteResponse(dfsp string, scheme Scheme) sdk.Handler {
	type charges struct {
		Fee        contract.Amount `json:"fspFee"`
		Commission contract.Amount `json:"fspCommission"`
	}
	type input struct {
		Tenant  string                             `json:"tenantId"`
		Version string                             `json:"version"`
		Request shape.Text[json.RawMessage]        `json:"quoteSwitchRequest"`
		Local   shape.Text[charges]                `json:"localQuoteResponse"`
		Failed  bool                               `json:"quoteFailed"`
		Error   shape.Text[shape.ErrorInformation] `json:"errorInformation"`
	}
	return sdk.Handle("payee-quote-response-"+dfsp, func(ctx context.Context, j sdk.Job[input]) sdk.Outcome[shape.Variables] {
		in := j.Variables
		answer := QuoteAnswer{Tenant: in.Tenant, Version: in.Version, Request: in.Request.Value, Fee: in.Local.Value.Fee, Commission: in.Local.Value.Commission}
		if in.Failed || !in.Local.Set {
			answer.Error = reason(in.Error, "5100", "the payee's institution gives no quote")
		}
		said, err := scheme.AnswerQuote(ctx, answer)
		switch {
		case err != nil:
			return sdk.NotSent[shape.Variables](err)
		case said.SchemeCode != "":
			return sdk.Done(shape.Variables{contract.VarRefusal: said})
		}
		return sdk.Done(shape.Variables{contract.VarTerms: said.Terms})
	})
}
