package api

import (
	"net/http"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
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
	order := parseGSMA(in.body, &in.mistakes)
	order.Kind, order.API = payment.KindCollection, apiGSMADeposit
	order.Via = one(r, new(violations), headerScheme) // only a deposit on a rail reads it, and a malformed one names no rail
	if r.Header.Get(headerScheme) == "" {
		order.RoutedRail = intake.CollectionRail(in.caller, order.Payer, order.Amount.Currency, false)
	}
	order.Channel.GSMA = &intake.GSMA{Purpose: tenant.PurposeGSMADeposit}
	method := "polling"
	if in.callback != "" {
		method = "callback"
	}
	answer := a.submit(r, in, order, gsmaNames(headerScheme))
	answer.body = Pending{answer.transactionID, "pending", method, answer.transactionID, pollLimit}
	return answer
}
