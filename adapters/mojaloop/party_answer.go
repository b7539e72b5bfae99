package mojaloop

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// describing is what the job reads. The currency comes from the lookup's own variable, so that every flow passes it on.
type describing struct {
	Request contract.PartyReply `json:"request" required:"handler"`
	Lookup  json.RawMessage     `json:"payeeLookup"`
}

// partyAnswer serves contract.JobPartyAnswer: who a party is (API §6.3.4.1), or whose customer (§6.2.4.1).
func partyAnswer(all Participants) sdk.Handler {
	read := func(v describing) describing { return v }
	return serveReading(all, contract.JobPartyAnswer, read, func(v describing) string { return v.Request.Tenant },
		func(ctx context.Context, t task, in describing) sdk.Outcome[answer] {
			r := in.Request
			m := message{
				method: http.MethodPut, resource: fspiop.Resource(r.Resource), path: partyPath(r.Party), version: t.version(r.Version), destination: r.Destination,
				body: fspiop.ParticipantsTypeIDPut{FSPID: t.FSPID},
			}
			if m.resource == fspiop.Parties {
				party := fspiop.Party{PartyIDInfo: partyID(r.Party, t.FSPID)}
				if fspiop.IsName(r.Name) {
					party.Name = r.Name
				}
				var found struct {
					contract.LookupResult
					Attributes map[string]string `json:"attributes"`
				}
				_ = json.Unmarshal(in.Lookup, &found)                            // a custom flow may use the name for something else
				if len(found.Attributes) > 0 && m.version.AtLeast(fspiop.V1_1) { // 1.0 has no extensions of a party
					party.Describe(party.Name, "", extensionsOf(found.Attributes))
				}
				// The reference SDK converts only if the payee's party lists its currencies.
				if found.Currency != "" && m.version.AtLeast(fspiop.V2_0) {
					party.SupportedCurrencies = []string{found.Currency}
				}
				m.body = fspiop.PartiesPut{Party: party}
			}
			return t.deliver(ctx, m, contract.SchemeResult{})
		})
}
