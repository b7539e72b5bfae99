package mojaloop

import (
	"strings"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract"
)

// putParticipant serves PUT /participants/{Type}/{ID}[/{SubId}] (API §6.2.4.1): the answer to a look-up, a registration or its removal.
func (s *Server) putParticipant(r *request) *fspiop.Error {
	if _, problem := r.party(); problem != nil {
		return problem
	}
	body, problem := fspiop.DecodeParticipantsTypeIDPut(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	return s.receive(r, callback{key: strings.Join(r.ids, "/"), answer: contract.SchemeAnswer{FSP: body.FSPID}})
}

// putParticipants serves PUT /participants/{ID} (§6.2.4.3): what became of each party of a registration of many.
func (s *Server) putParticipants(r *request) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	body, problem := fspiop.DecodeParticipantsIDPut(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	parties := make([]contract.RegisteredParty, len(body.PartyList))
	for i, p := range body.PartyList {
		result := contract.Result{Outcome: contract.Done, Source: contract.SourceScheme}
		if p.ErrorInformation != nil {
			result = Rejection(p.ErrorInformation.ErrorCode).Result
		}
		parties[i] = contract.RegisteredParty{Party: *partyOf(p.PartyID, ""), Result: result}
	}
	return s.receive(r, callback{key: id, unique: true, answer: contract.SchemeAnswer{Parties: parties}})
}
