package api

import (
	"fmt"
	"net/http"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/registration"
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
	v.addAll(registration.CheckAccounts(r.parties(), func(i int) registration.Fields {
		return registrationFields(intake.Field(fmt.Sprintf("parties[%d].", i)))
	}))
}

func (r *BulkRegistrationRequest) parties() (all []contract.NamedAccount) {
	for _, party := range r.Parties {
		all = append(all, party.parties()...)
	}
	return all
}
