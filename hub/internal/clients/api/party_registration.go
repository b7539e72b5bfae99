package api

import (
	"net/http"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/auth"
)

// RegistrationRequest is the body of POST /channel/partyRegistration: by which identifier an account can be found.
type RegistrationRequest struct {
	AccountID string `json:"accountId"`
	IDType    string `json:"idType"`
	IDValue   string `json:"idValue"`
}

// registration is what the flows about registrations begin with beside the variables of every request.
type registration struct {
	intake.Variables
	AccountID string                  `json:"accountId,omitempty"`
	IDType    string                  `json:"idType,omitempty"`
	IDValue   string                  `json:"idValue,omitempty"`
	Parties   []contract.NamedAccount `json:"parties,omitempty"`
}

// registerParty serves POST /channel/partyRegistration.
func (a *API) registerParty(r *http.Request) reply {
	return a.beginRegistration(r, apiRegistration, tenant.PurposePartyRegistration, &RegistrationRequest{})
}

// aboutParties is the body of a request about who holds parties.
type aboutParties interface {
	validate(v *violations)
	// begin puts what the flow is to know into its variables.
	begin(s *registration)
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
	s := registration{Variables: in.envelope().Variables(transactionID(in.caller.ID, api, in.callerID), a.now())}
	s.PayeeTenant = in.caller.ID
	body.begin(&s)
	response := a.startFlow(r, in, api, purpose, s)
	if response.problem == nil { // the instance's variables have the parties, masked
		auth.NoteEffect(r.Context(), "%s %s is started", purpose, s.TransactionID)
	}
	return response
}

func (r *RegistrationRequest) begin(s *registration) {
	s.about(r.IDType, r.IDValue)
	s.AccountID = r.AccountID
}

// about says which party it is about, in our words and in those of Payment Hub EE.
func (s *registration) about(kind, id string) {
	s.Payee = contract.Party{Type: kind, ID: id}
	s.IDType, s.IDValue, s.PartyIDType, s.PartyID = kind, id, kind, id
}

func (r *RegistrationRequest) validate(v *violations) { r.validateAt(v, "") }

// validateAt checks a registration whose fields stand behind a prefix.
func (r *RegistrationRequest) validateAt(v *violations, prefix string) {
	if strings.TrimSpace(r.AccountID) == "" {
		v.add(codeMissing, prefix+"accountId", "is missing")
	}
	text(v, prefix+"accountId", r.AccountID, 128)
	validateIdentifier(v, prefix+"idType", r.IDType, prefix+"idValue", r.IDValue)
}
