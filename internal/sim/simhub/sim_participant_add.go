package simhub

import "net/http"

// addParticipant registers or changes a participant that is reached by HTTP.
func (h *Hub) addParticipant(r *http.Request) (int, any, error) {
	var p Participant
	if err := read(r, &p); err != nil {
		return http.StatusBadRequest, nil, err
	}
	if err := h.Register(p); err != nil {
		return http.StatusBadRequest, nil, err
	}
	return http.StatusCreated, p, nil
}
