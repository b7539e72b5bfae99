package simhub

import (
	"fmt"
	"net/http"
)

// showPayment shows one payment of a simulated DFSP.
func (h *Hub) showPayment(r *http.Request) (int, any, error) {
	payment, known := h.Payment(r.PathValue("fspId"), r.PathValue("id"))
	if !known {
		return http.StatusNotFound, nil, fmt.Errorf("%s made no payment %q", r.PathValue("fspId"), r.PathValue("id"))
	}
	return http.StatusOK, payment, nil
}
