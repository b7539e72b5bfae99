package simhub

import "net/http"

// listParticipants shows who takes part, with public keys.
func (h *Hub) listParticipants(*http.Request) (int, any, error) {
	return http.StatusOK, h.book.all(), nil
}
