package mojaloop

import (
	"context"
	"net/http"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// partiesRegister serves contract.JobPartiesRegister: tell the scheme at once that many parties are our customers (API §6.2.3.2). It says
// what came of each by PUT /participants/{ID}.
func partiesRegister(all Participants) sdk.Handler {
	return serve(all, contract.JobPartiesRegister, func(r contract.PartiesRequest) string { return r.Tenant },
		func(ctx context.Context, t task, in contract.PartiesRequest) sdk.Outcome[answer] {
			if uuid.Validate(in.RequestID) != nil {
				return refuse(fspiop.CodeValidation)
			}
			body := fspiop.ParticipantsPost{RequestID: in.RequestID}
			for _, party := range in.Parties {
				body.PartyList = append(body.PartyList, partyID(party, t.FSPID))
			}
			return t.deliver(ctx, message{method: http.MethodPost, resource: fspiop.Participants, version: t.Version, body: body}, contract.SchemeResult{})
		})
}
