package api

import (
	"encoding/json"
	"errors"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// The states of a registration, of its removal, and of the question who holds a party.
const (
	registrationReceived = "RECEIVED" // it is on its way
	registrationDone     = "DONE"
	registrationRejected = "REJECTED"
	registrationUnknown  = "UNKNOWN" // nobody said what became of it: ask for it again with another X-CorrelationID, which changes nothing that is done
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
	var v struct {
		Registration contract.SchemeResult      `json:"registration"`
		Parties      []contract.NamedAccount    `json:"parties"`
		Known        []contract.RegisteredParty `json:"registrations"`
	}
	if err := json.Unmarshal(view.Variables, &v); err != nil {
		return Registration{}, err
	}
	answer := Registration{TransactionID: id}
	answer.State, answer.Error = registrationState(v.Registration.Result, view.Ended)
	if api == apiHolder && answer.State == registrationDone {
		answer.FSPID = v.Registration.FSP
	}
	known := map[contract.Party]contract.Result{}
	for _, party := range v.Known {
		known[party.Party] = party.Result
	}
	for _, named := range v.Parties {
		result, found := known[named.Party]
		if !found {
			result = v.Registration.Result
		}
		party := RegisteredParty{IDType: named.Party.Type, IDValue: named.Party.ID}
		party.State, party.Error = registrationState(result, found || view.Ended)
		answer.Parties = append(answer.Parties, party)
	}
	return answer, nil
}

// registrationState puts a result into a word. What is not over may still change.
func registrationState(r contract.Result, over bool) (string, *Reason) {
	switch {
	case !over:
		return registrationReceived, nil
	case r.Outcome == contract.Done:
		return registrationDone, nil
	case r.Outcome == contract.Rejected:
		return registrationRejected, &Reason{Code: errorCode(contract.Status{State: contract.Aborted, Code: r.Code}), Description: r.Reason}
	case r.Reason == "":
		r.Reason = "the flow ended without a result"
	}
	return registrationUnknown, &Reason{Code: string(contract.InDoubt), Description: r.Reason}
}
