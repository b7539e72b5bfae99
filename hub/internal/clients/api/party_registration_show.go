package api

import (
	"errors"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/registration"
)

// Registration is the answer of GET /channel/partyRegistration/{transactionId}.
type Registration struct {
	TransactionID string  `json:"transactionId"`
	State         string  `json:"registrationState"`
	FSPID         string  `json:"fspId,omitempty"` // who holds the party, when that was asked
	Error         *Reason `json:"errorInformation,omitempty"`
	// Parties are those of a registration of many, in the order of the request.
	Parties []RegisteredParty `json:"parties,omitempty"`
}

// RegisteredParty is what became of one party of many.
type RegisteredParty struct {
	IDType  string  `json:"idType"`
	IDValue string  `json:"idValue"`
	State   string  `json:"registrationState"`
	Error   *Reason `json:"errorInformation,omitempty"`
}

// showRegistration serves GET /channel/partyRegistration/{transactionId}, for every id that a POST below that path answered with. With
// Prefer: wait=5 it waits for the end.
func (a *API) showRegistration(r *http.Request) (shown reply) {
	caller, p := a.caller(r)
	if p != nil {
		return refuse(p)
	}
	id := r.PathValue("transactionId")
	engine := a.waiting(r, &shown).engine
	for _, api := range []string{apiRegistration, apiBulkRegistration, apiRemoval, apiHolder} {
		view, err := engine.Lookup(r.Context(), sdk.OnceKey{Tenant: caller.ID, API: api, Key: id})
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		if err != nil {
			return refuse(engineProblem(r.Context(), err, ""))
		}
		answer, err := registrationOf(id, api, view)
		if err != nil {
			return refuse(internal("the state of the registration cannot be read"))
		}
		shown.status, shown.body, shown.transactionID = http.StatusOK, answer, id
		return shown
	}
	return refuse(problem(http.StatusNotFound, codeNoTransfer, "this tenant has no such registration").at("transactionId"))
}

// registrationOf reads what became of a registration.
func registrationOf(id, api string, view sdk.InstanceView) (Registration, error) {
	status, err := registration.Read(view)
	answer := Registration{TransactionID: id, State: string(status.State), Error: registrationError(status.Outcome)}
	if api == apiHolder && status.State == registration.Done {
		answer.FSPID = status.Holder
	}
	for _, o := range status.Parties {
		answer.Parties = append(answer.Parties, RegisteredParty{o.Party.Type, o.Party.ID, string(o.State), registrationError(o)})
	}
	return answer, err
}

func registrationError(o registration.Outcome) *Reason {
	switch o.State {
	case registration.Rejected:
		return &Reason{Code: ErrorCode(contract.Status{State: contract.Aborted, Code: o.Code}), Description: o.Reason}
	case registration.Unknown:
		return &Reason{Code: string(o.Code), Description: o.Reason}
	}
	return nil
}
