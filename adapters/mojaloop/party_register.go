package mojaloop

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// partyRegister serves contract.JobPartyRegister: tell the scheme that a party is our customer (API §6.2.3.3). The scheme itself answers, by
// PUT /participants/{Type}/{ID}; the same again changes nothing there.
func partyRegister(all Participants) sdk.Handler {
	return serve(all, contract.JobPartyRegister, func(r contract.PartyRequest) string { return r.Tenant },
		func(ctx context.Context, t task, in contract.PartyRequest) sdk.Outcome[answer] {
			return t.deliver(ctx, message{
				method: http.MethodPost, resource: fspiop.Participants, path: partyPath(in.Party), version: t.Version,
				body: fspiop.ParticipantsTypeIDPost{FSPID: t.FSPID},
			}, contract.SchemeResult{FSP: t.FSPID})
		})
}
