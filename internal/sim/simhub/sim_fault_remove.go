package simhub

import (
	"fmt"
	"net/http"
)

// removeFault takes a fault out of the plan.
func (h *Hub) removeFault(r *http.Request) (int, any, error) {
	if !h.faults.Remove(r.PathValue("id")) {
		return http.StatusNotFound, nil, fmt.Errorf("there is no fault %q", r.PathValue("id"))
	}
	return http.StatusOK, h.faults.List(), nil
}
