package simhub

import (
	"fmt"
	"net/http"
)

// showTransfer shows one transfer as the hub knows it.
func (h *Hub) showTransfer(r *http.Request) (int, any, error) {
	t, known := h.Transfer(r.PathValue("id"))
	if !known {
		return http.StatusNotFound, nil, fmt.Errorf("there is no transfer %q", r.PathValue("id"))
	}
	return http.StatusOK, t, nil
}
