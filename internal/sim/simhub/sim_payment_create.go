package simhub

import "net/http"

// createPayment lets a simulated DFSP pay.
func (h *Hub) createPayment(r *http.Request) (int, any, error) {
	var order PaymentOrder
	if err := read(r, &order); err != nil {
		return http.StatusBadRequest, nil, err
	}
	payment, err := h.Pay(r.PathValue("fspId"), order)
	if err != nil {
		return http.StatusBadRequest, nil, err
	}
	return http.StatusAccepted, payment, nil
}
