package simhub

import "net/http"

// showScheme says what there is.
func (h *Hub) showScheme(*http.Request) (int, any, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return http.StatusOK, map[string]any{
		"hub": h.options.ID, "seed": h.options.Seed, "signed": !h.options.Unsigned,
		"transfers": len(h.order), "peers": len(h.peers), "faultKinds": Kinds(),
	}, nil
}
