package simhub

import (
	"fmt"
	"net/http"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// addParty tells the oracle who holds a party.
func (h *Hub) addParty(r *http.Request) (int, any, error) {
	var p Party
	if err := read(r, &p); err != nil {
		return http.StatusBadRequest, nil, err
	}
	if problem := fspiop.CheckParty(fspiop.V2_0, p.PartyIDType, p.PartyIdentifier, p.PartySubIDOrType); problem != nil {
		return http.StatusBadRequest, nil, problem
	}
	if _, known := h.book.participant(p.FSPID); !known {
		return http.StatusBadRequest, nil, fmt.Errorf("there is no participant %q", p.FSPID)
	}
	h.RegisterParty(p.PartyIDType, p.PartyIdentifier, p.PartySubIDOrType, p.FSPID)
	return http.StatusCreated, p, nil
}
