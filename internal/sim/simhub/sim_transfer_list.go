package simhub

import "net/http"

// listTransfers shows all transfers, as they came.
func (h *Hub) listTransfers(*http.Request) (int, any, error) {
	return http.StatusOK, h.Transfers(), nil
}
