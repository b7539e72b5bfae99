package simhub

import "net/http"

// addFault puts a fault at the end of the plan.
func (h *Hub) addFault(r *http.Request) (int, any, error) {
	var f Fault
	if err := read(r, &f); err != nil {
		return http.StatusBadRequest, nil, err
	}
	added, err := h.faults.Add(f)
	if err != nil {
		return http.StatusBadRequest, nil, err
	}
	return http.StatusCreated, added, nil
}
