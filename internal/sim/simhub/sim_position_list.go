package simhub

import "net/http"

// listPositions shows the scheme's books.
func (h *Hub) listPositions(*http.Request) (int, any, error) {
	return http.StatusOK, h.Positions(), nil
}
