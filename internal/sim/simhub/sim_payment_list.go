package simhub

import "net/http"

// listPayments shows the payments that a simulated DFSP made.
func (h *Hub) listPayments(r *http.Request) (int, any, error) {
	payments, known := h.Payments(r.PathValue("fspId"))
	if !known {
		return noPeer(r)
	}
	return http.StatusOK, payments, nil
}
