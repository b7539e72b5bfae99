package api

import (
	"net/http"

	"github.com/payhub/payhub/internal/payment"
)

// requestTransaction serves POST /channel/transactionRequest: the caller is the payee's institution and asks the payer's for
// money. Nothing moves before the payer agrees.
func (a *API) requestTransaction(r *http.Request) reply {
	in, p := a.take(r, apiRequest)
	if p != nil {
		return refuse(p)
	}
	request, order, own := readTransfer(&in)
	order.Kind, order.API = payment.KindRequest, apiRequest
	return warnOfUnread(a.submit(r, in, order, channelNames), in.body, own, request, instructionFields{})
}
