package simhub

import (
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// participants keeps the oracle: who holds a party is asked, said and withdrawn here, and answered by callback.
func (h *Hub) participants(now time.Time, in incoming) *fspiop.Error {
	if in.Method == http.MethodPut {
		return h.passOn(now, in, "")
	}
	if len(in.path.Rest) < 2 {
		return h.registerMany(now, in)
	}
	key, problem := in.party()
	if problem != nil {
		return problem
	}
	holder, known := h.book.holder(key)
	switch in.Method {
	case http.MethodPost:
		body, problem := fspiop.DecodeParticipantsTypeIDPost(in.headers.Version, in.Body)
		if problem != nil {
			return problem
		}
		if body.FSPID != in.from() {
			return fspiop.NewError(fspiop.CodeAddPartyInformation, "fspId is not the fspiop-source: an FSP registers its own parties")
		}
		h.book.bind(key, body.FSPID)
		parts := strings.SplitN(key, "/", 3)
		party := fspiop.PartyIDInfo{PartyIDType: parts[0], PartyIdentifier: parts[1], PartySubIDOrType: parts[2], FSPID: body.FSPID}
		// Mojaloop's lookup service responds with a list that no version of the API defines.
		list := map[string][]fspiop.PartyIDInfo{"partyList": {party}}
		h.send(now, in.from(), h.own(now, http.MethodPut, in.uri(), in.headers.Accept, in.from(), list))
		return nil
	case http.MethodDelete:
		if known && holder == in.from() {
			h.book.unbind(key)
		} else {
			known = false
		}
	}
	if !known {
		h.refuse(now, in, in.uri(), fspiop.NewError(fspiop.CodePartyNotFound, ""))
		return nil
	}
	h.send(now, in.from(), h.own(now, http.MethodPut, in.uri(), in.headers.Accept, in.from(), fspiop.ParticipantsTypeIDPut{FSPID: holder}))
	return nil
}

// registerMany registers a list of parties at once and says what became of each.
func (h *Hub) registerMany(now time.Time, in incoming) *fspiop.Error {
	if in.Method != http.MethodPost || len(in.path.Rest) > 0 {
		return fspiop.NewError(fspiop.CodeUnknownURI, "the path has no Type and ID")
	}
	body, problem := fspiop.DecodeParticipantsPost(in.headers.Version, in.Body)
	if problem != nil {
		return problem
	}
	answer := fspiop.ParticipantsIDPut{Currency: body.Currency}
	for _, party := range body.PartyList {
		result := fspiop.PartyResult{PartyID: party}
		if party.FSPID != in.from() {
			information := fspiop.NewError(fspiop.CodeAddPartyInformation, "fspId is not the fspiop-source").Information()
			result.ErrorInformation = &information
		} else {
			h.book.bind(partyKey(party.PartyIDType, party.PartyIdentifier, party.PartySubIDOrType), party.FSPID)
		}
		answer.PartyList = append(answer.PartyList, result)
	}
	uri := strings.TrimSuffix(in.Path, "/") + "/" + body.RequestID
	h.send(now, in.from(), h.own(now, http.MethodPut, uri, in.headers.Accept, in.from(), answer))
	return nil
}
