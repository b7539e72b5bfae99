package simhub

import "net/http"

// replaceFaults sets the whole plan; [] is none.
func (h *Hub) replaceFaults(r *http.Request) (int, any, error) {
	var faults []Fault
	if err := read(r, &faults); err != nil {
		return http.StatusBadRequest, nil, err
	}
	if err := h.faults.Replace(faults); err != nil {
		return http.StatusBadRequest, nil, err
	}
	return http.StatusOK, h.faults.List(), nil
}
