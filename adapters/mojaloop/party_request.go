package mojaloop

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// partyRequest serves contract.JobPartyRequest: ask the scheme for a party (API §6.3.3.1).
func partyRequest(all Participants, engine Creator) sdk.Handler {
	return serve(all, contract.JobPartyRequest, func(r contract.PartyRequest) string { return r.Tenant },
		func(ctx context.Context, t task, in contract.PartyRequest) sdk.Outcome[answer] {
			awaitStaleResponses(ctx, engine, t.Participant, in.Party)
			if err := t.RecordLookup(ctx, engine, in.Party); err != nil {
				return sdk.NotSent[answer](err)
			}
			return t.deliver(ctx, message{
				method: http.MethodGet, resource: fspiop.Parties, path: partyPath(in.Party), version: t.Version,
				destination: lookupDestination(ctx, t.Participant, in.Party.FSP),
			}, contract.SchemeResult{})
		})
}

// awaitStaleResponses waits until the inbox has withdrawn the responses about a party that came before this lookup. The flow would
// take one of them for its own. It gives up if the engine cannot tell, because a lookup must not fail for that.
func awaitStaleResponses(ctx context.Context, engine Lookup, p *Participant, party contract.Party) {
	const atMost = contract.UnclaimedPartyTTL + 2*time.Second
	about := contract.SchemeKey(p.Tenant, party.Type+"/"+party.ID)
	if party.SubID != "" {
		about += "/" + party.SubID
	}
	now := p.Now()
	ctx, cancel := context.WithTimeout(ctx, atMost)
	defer cancel()
	for _, key := range slices.Compact([]string{contract.UnclaimedPartyKey(about, now.Add(-atMost)), contract.UnclaimedPartyKey(about, now)}) {
		for stillOffered(ctx, engine, sdk.OnceKey{Tenant: p.Tenant, API: contract.APIUnclaimed, Key: key}) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(50 * time.Millisecond):
			}
		}
	}
}

// stillOffered reports whether a key leads to an inbound message whose first job, which offers it, has not ended.
func stillOffered(ctx context.Context, engine Lookup, key sdk.OnceKey) bool {
	var message struct {
		Inbound contract.InboundStatus `json:"inbound"`
	}
	view, err := engine.Lookup(ctx, key)
	return err == nil && !view.Ended && json.Unmarshal(view.Variables, &message) == nil && len(message.Inbound.Steps) == 0
}

// partyPath is a party below /parties or /participants.
func partyPath(party contract.Party) string {
	path := "/" + url.PathEscape(party.Type) + "/" + url.PathEscape(party.ID)
	if party.SubID != "" {
		path += "/" + url.PathEscape(party.SubID)
	}
	return path
}
