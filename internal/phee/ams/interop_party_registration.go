package ams

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Registrar is an account system that can tie an identifier to an account. Tying the same again is Done.
type Registrar interface {
	RegisterParty(ctx context.Context, id ams.PartyID, account ams.Account) ams.Outcome[ams.Party]
}

// InteropPartyRegistration serves interop-party-registration-{dfsp}: tie an identifier to an account at the account system. One
// that cannot (see Registrar) still confirms what it knows already.
func InteropPartyRegistration(dfsp string, systems jobs.Systems) sdk.Handler {
	type input struct {
		shape.Payment
		Number string `json:"account"`
	}
	register := func(ctx context.Context, system ams.System, in input) ams.Outcome[ams.Party] {
		id := ams.PartyID{Type: in.PartyIDType, Identifier: in.PartyID}
		if registrar, can := system.(Registrar); can {
			return registrar.RegisterParty(ctx, id, ams.Account(in.Number))
		}
		return then(system.LookupParty(ctx, id), func(p ams.Party) ams.Outcome[ams.Party] {
			if string(p.Account) != in.Number {
				return ams.Rejected[ams.Party](ams.CodeUnsupported, "the identifier belongs to another account, and the account system registers none through payhub")
			}
			return ams.Done(p)
		})
	}
	const flag = "interopRegistrationFailed"
	return read("interop-party-registration-"+dfsp,
		func(ctx context.Context, _ sdk.JobInfo, in input) ams.Outcome[shape.Variables] {
			tied := jobs.Ask(ctx, systems, in.Tenant, func(ctx context.Context, system ams.System) ams.Outcome[ams.Party] {
				return register(ctx, system, in)
			})
			return then(tied, func(p ams.Party) ams.Outcome[shape.Variables] {
				return ams.Done(shape.Variables{flag: false, "accountCurrency": string(p.Currency)})
			})
		},
		func(_ input, r contract.Result) shape.Variables { return failed(flag, r, shape.PayeeSide) })
}
