package simhub

import "net/http"

// listAccounts shows the accounts of a simulated DFSP.
func (h *Hub) listAccounts(r *http.Request) (int, any, error) {
	accounts, known := h.Accounts(r.PathValue("fspId"))
	if !known {
		return noPeer(r)
	}
	return http.StatusOK, accounts, nil
}
