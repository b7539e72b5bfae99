package api

import (
	"net/http"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/registration"
	"github.com/payhub/payhub/internal/auth"
)

// RegistrationRequest is the body of POST /channel/partyRegistration: by which identifier an account can be found.
type RegistrationRequest struct {
	AccountID string `json:"accountId"`
	IDType    string `json:"idType"`
	IDValue   string `json:"idValue"`
}

// registerParty serves POST /channel/partyRegistration.
func (a *API) registerParty(r *http.Request) reply {
	return a.beginRegistration(r, apiRegistration, tenant.PurposePartyRegistration, &RegistrationRequest{})
}

// aboutParties is the body of a request about who holds parties.
type aboutParties interface {
	validate(v *violations)
	parties() []contract.NamedAccount
}

// beginRegistration starts the flow that a tenant has for a purpose of registrations. The request is read into body.
func (a *API) beginRegistration(r *http.Request, api, purpose string, body aboutParties) reply {
	in, p := a.take(r, api)
	if p != nil {
		return refuse(p)
	}
	v := &in.mistakes
	if decode(in.body, body, v) {
		body.validate(v)
	}
	if in.callback != "" {
		v.add(codeFormat, headerCallback, "is not accepted here: a registration is not a payment and has no state to call back about")
	}
	if p := v.problem(); p != nil {
		return refuse(p)
	}
	order := registration.Order{Envelope: in.envelope(), API: api, Purpose: purpose, Parties: body.parties()}
	accepted, err := registration.Start(r.Context(), a.intake(), order)
	if err == nil { // the instance's variables have the parties, masked
		auth.NoteEffect(r.Context(), "%s %s is started", purpose, accepted.Key.Key)
	}
	return outcome{channelNames, in.caller.ConflictStatus}.reply(r.Context(), accepted, err)
}

func (r *RegistrationRequest) parties() []contract.NamedAccount {
	return []contract.NamedAccount{{AccountID: r.AccountID, Party: contract.Party{Type: r.IDType, ID: r.IDValue}}}
}

func (r *RegistrationRequest) validate(v *violations) {
	v.addAll(registration.CheckAccounts(r.parties(), func(int) registration.Fields { return registrationFields("") }))
}

func registrationFields(prefix intake.Field) registration.Fields {
	return registration.Fields{Account: prefix + "accountId", Type: prefix + "idType", ID: prefix + "idValue"}
}
