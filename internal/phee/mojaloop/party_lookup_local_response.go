package mojaloop

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// PartyLookupLocalResponse serves party-lookup-local-response-{dfsp}: tell the FSP that asked whose account a party's is, or that
// it is nobody's here.
func PartyLookupLocalResponse(dfsp string, scheme Scheme) sdk.Handler {
	type input struct {
		Tenant      string                             `json:"tenantId"`
		Type        string                             `json:"partyIdType"`
		ID          string                             `json:"partyId"`
		Asker       string                             `json:"initiatorFspId"`
		Version     string                             `json:"version"`
		Party       shape.Text[json.RawMessage]        `json:"payeePartyResponse"`
		Failed      bool                               `json:"partyLookupFailed"`
		Error       shape.Text[shape.ErrorInformation] `json:"errorInformation"`
		CallbackURL string                             `json:"X-Lookup-Callback-Url"`
	}
	return request[input]{
		jobType: "party-lookup-local-response-" + dfsp, must: true,
		send: func(ctx context.Context, _ sdk.JobInfo, in input) error {
			answer := PartyAnswer{Tenant: in.Tenant, To: in.Asker, Version: in.Version, ID: contract.Party{Type: in.Type, ID: in.ID}, Party: in.Party.Value, CallbackURL: in.CallbackURL}
			if in.Failed || !in.Party.Set {
				answer.Party, answer.Error = nil, reason(in.Error, "3204", "the party is not known here")
			}
			return scheme.AnswerParty(ctx, answer)
		},
		answer: func(input) shape.Variables { return shape.Variables{} },
	}.handler()
}

// reason is the flow's errorInformation, or a code and words when it has none.
func reason(known shape.Text[shape.ErrorInformation], code, words string) *shape.ErrorInformation {
	e := shape.ErrorOf(code, words)
	if known.Set && known.Value.ErrorInformation.Code != "" {
		e = known.Value
	}
	return &e
}
