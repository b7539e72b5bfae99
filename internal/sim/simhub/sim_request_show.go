package simhub

import (
	"fmt"
	"net/http"
)

// showRequest shows one request to pay of a simulated DFSP.
func (h *Hub) showRequest(r *http.Request) (int, any, error) {
	request, known := h.Request(r.PathValue("fspId"), r.PathValue("id"))
	if !known {
		return http.StatusNotFound, nil, fmt.Errorf("%s made no request to pay %q", r.PathValue("fspId"), r.PathValue("id"))
	}
	return http.StatusOK, request, nil
}
