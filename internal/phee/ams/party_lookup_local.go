package ams

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/shape"
)

// localParty is the variable payeePartyResponse: a Party of FSPIOP.
type localParty struct {
	PartyIDInfo fspiopID `json:"partyIdInfo"`
	Name        string   `json:"name,omitempty"`
}

// PartyLookupLocal serves party-lookup-local-{dfsp}: whose account is this party's? The payee's institution is asked; without
// one (the original fails with a null pointer then) it is the tenant itself.
func PartyLookupLocal(dfsp string, systems jobs.Systems) sdk.Handler {
	owner := func(p shape.Payment) string {
		if _, known := systems(p.PayeeTenant); known {
			return p.PayeeTenant
		}
		return p.Tenant
	}
	party := func(p shape.Payment) contract.Party {
		if p.PartyID != "" {
			return contract.Party{Type: p.PartyIDType, ID: p.PartyID}
		}
		return p.To()
	}
	return read("party-lookup-local-"+dfsp,
		func(ctx context.Context, _ sdk.JobInfo, p shape.Payment) ams.Outcome[shape.Variables] {
			id := party(p)
			found := jobs.Ask(ctx, systems, owner(p), func(ctx context.Context, system ams.System) ams.Outcome[ams.Party] {
				return system.LookupParty(ctx, ams.PartyID{Type: id.Type, Identifier: id.ID, SubID: id.SubID})
			})
			return then(found, func(a ams.Party) ams.Outcome[shape.Variables] {
				switch a.Standing {
				case ams.StandingClosed:
					return ams.Rejected[shape.Variables](ams.CodeAccountClosed, "the account is closed")
				case ams.StandingFrozen:
					return ams.Rejected[shape.Variables](ams.CodeAccountFrozen, "the account is frozen")
				}
				return ams.Done(shape.Variables{
					shape.VarPayeeParty: shape.TextOf(localParty{fspiopID{id.Type, id.ID, id.SubID, owner(p)}, a.Name}), shape.VarPartyLookupFailed: false,
					contract.VarPayeeLookup: contract.LookupResult{Result: contract.Result{Outcome: contract.Done}, Account: string(a.Account)},
				})
			})
		},
		func(_ shape.Payment, r contract.Result) shape.Variables {
			return failed(shape.VarPartyLookupFailed, r, shape.PayeeSide).With(shape.Variables{
				shape.VarPayeeParty: nil, contract.VarPayeeLookup: contract.LookupResult{Result: r},
			})
		})
}
