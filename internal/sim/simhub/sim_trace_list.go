package simhub

import (
	"fmt"
	"net/http"
	"strconv"
)

// listTrace shows what happened; ?after=N only what came after event N.
func (h *Hub) listTrace(r *http.Request) (int, any, error) {
	after := 0
	if text := r.URL.Query().Get("after"); text != "" {
		n, err := strconv.Atoi(text)
		if err != nil {
			return http.StatusBadRequest, nil, fmt.Errorf("after is %q, not the number of an event", text)
		}
		after = n
	}
	return http.StatusOK, h.trace.Events(after), nil
}
