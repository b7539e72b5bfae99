package api

import (
	"fmt"
	"net/http"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// mostRegistrations bounds the parties of one request: their accounts are looked up one after the other.
const mostRegistrations = 100

// BulkRegistrationRequest is the body of POST /channel/partyRegistration/bulk: the identifiers of many accounts.
type BulkRegistrationRequest struct {
	Parties []RegistrationRequest `json:"parties"`
}

// registerParties serves POST /channel/partyRegistration/bulk.
func (a *API) registerParties(r *http.Request) reply {
	return a.beginRegistration(r, apiBulkRegistration, tenant.PurposeBulkRegistration, &BulkRegistrationRequest{})
}

func (r *BulkRegistrationRequest) validate(v *violations) {
	switch n := len(r.Parties); {
	case n == 0:
		v.add(codeMissing, "parties", "is missing: name at least one")
		return
	case n > mostRegistrations:
		v.add(codeFormat, "parties", "has %d parties: at most %d fit into one request", n, mostRegistrations)
		return
	}
	known := map[[2]string]bool{}
	for i, party := range r.Parties {
		prefix := fmt.Sprintf("parties[%d].", i)
		party.validateAt(v, prefix)
		if key := [2]string{party.IDType, party.IDValue}; known[key] {
			v.add(codeFormat, prefix+"idValue", "occurs twice")
		} else {
			known[key] = true
		}
	}
}

func (r *BulkRegistrationRequest) begin(s *registration) {
	for _, party := range r.Parties {
		s.Parties = append(s.Parties, contract.NamedAccount{AccountID: party.AccountID, Party: contract.Party{Type: party.IDType, ID: party.IDValue}})
	}
}
