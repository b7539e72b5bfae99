package simhub

import "net/http"

// addPeer adds a simulated DFSP.
func (h *Hub) addPeer(r *http.Request) (int, any, error) {
	var o PeerOptions
	if err := read(r, &o); err != nil {
		return http.StatusBadRequest, nil, err
	}
	if _, err := h.AddPeer(o); err != nil {
		return http.StatusBadRequest, nil, err
	}
	return http.StatusCreated, o, nil
}
