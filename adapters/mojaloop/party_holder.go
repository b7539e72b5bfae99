package mojaloop

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// partyHolder serves contract.JobPartyHolder: ask the scheme whose customer a party is (API §6.2.3.1). Unlike GET /parties it asks nobody
// who the party is.
func partyHolder(all Participants) sdk.Handler {
	return serve(all, contract.JobPartyHolder, func(r contract.PartyRequest) string { return r.Tenant },
		func(ctx context.Context, t task, in contract.PartyRequest) sdk.Outcome[answer] {
			return t.deliver(ctx, message{
				method: http.MethodGet, resource: fspiop.Participants, path: partyPath(in.Party), version: t.Version,
			}, contract.SchemeResult{})
		})
}
