package api

import (
	"net/http"

	"github.com/payhub/payhub/hub/tenant"
)

// Pending is the answer to what the GSMA Mobile Money API calls an asynchronous request.
type Pending struct {
	ServerCorrelationID string `json:"serverCorrelationId"` // the transactionId: GET /channel/transfer/{id} finds it
	Status              string `json:"status"`              // pending: what became of it is asked for, or called back
	Notification        string `json:"notificationMethod"`  // callback when the request named an address, else polling
	ObjectReference     string `json:"objectReference"`     // the same id
	PollLimit           int    `json:"pollLimit"`
}

// pollLimit is how often a caller may ask. Nothing here counts; the GSMA's answer has the field.
const pollLimit = 100

// gsmaDeposit serves POST /channel/gsma/deposit: money comes to a customer of the caller (creditParty), from whom the
// debitParty names.
func (a *API) gsmaDeposit(r *http.Request) reply {
	in, p := a.take(r, apiGSMADeposit)
	if p != nil {
		return refuse(p)
	}
	_, request := parseGSMA(in.body, &in.mistakes)
	if p := in.mistakes.problem(); p != nil {
		return refuse(p)
	}
	method := "polling"
	if in.callback != "" {
		method = "callback"
	}
	return a.beginGSMA(r, in, gsmaWork{
		api: apiGSMADeposit, purpose: tenant.PurposeGSMADeposit, named: in.caller.ID, request: request,
		answer: func(id string) any { return Pending{id, "pending", method, id, pollLimit} },
	})
}
