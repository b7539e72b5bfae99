package simhub

import "net/http"

// listFaults shows the plan of what goes wrong.
func (h *Hub) listFaults(*http.Request) (int, any, error) { return http.StatusOK, h.faults.List(), nil }
