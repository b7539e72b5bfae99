package api

import (
	"net/http"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// PartyRequest is the body of POST /channel/partyRegistration/removal and …/holder: a party, by its identifier.
type PartyRequest struct {
	IDType  string `json:"idType"`
	IDValue string `json:"idValue"`
}

// removeParty serves POST /channel/partyRegistration/removal: the scheme no longer leads to the tenant by this identifier.
func (a *API) removeParty(r *http.Request) reply {
	return a.beginRegistration(r, apiRemoval, tenant.PurposePartyRemoval, &PartyRequest{})
}

func (r *PartyRequest) validate(v *violations) {
	validateIdentifier(v, "idType", r.IDType, "idValue", r.IDValue)
}

func (r *PartyRequest) parties() []contract.NamedAccount {
	return []contract.NamedAccount{{Party: contract.Party{Type: r.IDType, ID: r.IDValue}}}
}
