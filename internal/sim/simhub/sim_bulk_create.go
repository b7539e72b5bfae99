package simhub

import "net/http"

// createBulk lets a simulated DFSP pay several payees in one bulk.
func (h *Hub) createBulk(r *http.Request) (int, any, error) {
	var orders []PaymentOrder
	if err := read(r, &orders); err != nil {
		return http.StatusBadRequest, nil, err
	}
	payments, err := h.PayBulk(r.PathValue("fspId"), orders)
	if err != nil {
		return http.StatusBadRequest, nil, err
	}
	return http.StatusAccepted, payments, nil
}
