package simhub

import "net/http"

// listParties shows the oracle.
func (h *Hub) listParties(*http.Request) (int, any, error) {
	return http.StatusOK, h.book.parties(), nil
}
