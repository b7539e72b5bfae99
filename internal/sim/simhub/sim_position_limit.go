package simhub

import (
	"fmt"
	"net/http"

	"github.com/payhub/payhub/flows/contract/money"
)

// limitPosition limits what an FSP may owe: {"netDebitCap":{"amount":"1000.00","currency":"USD"}}.
func (h *Hub) limitPosition(r *http.Request) (int, any, error) {
	var limit struct {
		Cap money.Amount `json:"netDebitCap"`
	}
	if err := read(r, &limit); err != nil {
		return http.StatusBadRequest, nil, err
	}
	fspID := r.PathValue("fspId")
	if _, known := h.book.participant(fspID); !known {
		return http.StatusNotFound, nil, fmt.Errorf("there is no participant %q", fspID)
	}
	if limit.Cap.Minor < 0 || limit.Cap.Currency == "" {
		return http.StatusBadRequest, nil, fmt.Errorf("netDebitCap is an amount of zero or more with its currency")
	}
	h.SetNetDebitCap(fspID, limit.Cap)
	return http.StatusOK, h.Positions(), nil
}
