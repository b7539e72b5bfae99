package simhub

import "net/http"

// createRequest lets a simulated DFSP ask somebody elsewhere to pay.
func (h *Hub) createRequest(r *http.Request) (int, any, error) {
	var order RequestOrder
	if err := read(r, &order); err != nil {
		return http.StatusBadRequest, nil, err
	}
	request, err := h.RequestPayment(r.PathValue("fspId"), order)
	if err != nil {
		return http.StatusBadRequest, nil, err
	}
	return http.StatusAccepted, request, nil
}
