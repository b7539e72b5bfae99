package api

import (
	"net/http"

	"github.com/payhub/payhub/hub/internal/config/tenant"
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
	switch {
	case request.AuthenticationType == "":
	case request.AuthenticationType != authenticationOTP:
		in.mistakes.add(codeFormat, "authenticationType", "must be %s, or empty", authenticationOTP)
	case in.caller.Scheme != tenant.SchemeMojaloop:
		in.mistakes.add(codeFormat, "authenticationType", "must be empty: one-time passwords are requested over a Mojaloop scheme only")
	}
	order.Kind, order.API = payment.KindRequest, apiRequest
	return warnOfUnread(a.submit(r, in, order, channelNames), in.body, own, request, instructionFields{})
}
