package api

import (
	"net/http"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// findHolder serves POST /channel/partyRegistration/holder: which institution does the scheme lead to by this identifier?
func (a *API) findHolder(r *http.Request) reply {
	return a.beginRegistration(r, apiHolder, tenant.PurposePartyHolder, &PartyRequest{})
}
