package mojaloop

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// partyRemove serves contract.JobPartyRemove: tell the scheme that a party is no longer our customer (API §6.2.3.4). It answers by
// PUT /participants/{Type}/{ID}.
func partyRemove(all Participants) sdk.Handler {
	return serve(all, contract.JobPartyRemove, func(r contract.PartyRemoval) string { return r.Tenant },
		func(ctx context.Context, t task, in contract.PartyRemoval) sdk.Outcome[answer] {
			if holder := in.Holder; holder != "" && holder != t.FSPID {
				return sdk.Done(answer{Result: contract.SchemeResult{Result: contract.Result{
					Outcome: contract.Rejected, Code: contract.CodePartyNotFound, Reason: "another institution holds the party", Source: contract.SourceScheme,
				}}})
			}
			return t.deliver(ctx, message{
				method: http.MethodDelete, resource: fspiop.Participants, path: partyPath(in.Party), version: t.Version,
			}, contract.SchemeResult{})
		})
}
