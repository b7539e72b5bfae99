package api

import (
	"net/http"

	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// payoutTerms are the terms of a payout along a route.
func (s starting) payoutTerms(route tenant.Route) payment.Terms {
	terms := s.terms()
	terms.PayeeTenant, terms.PayeeRail, terms.RoutedBy = "", route.Rails[0], route.Decision
	if len(route.Rails) > 1 {
		terms.Route = route.Rails
	}
	return terms
}

// createPayout serves a POST /channel/transfer whose payee is on a rail of the caller. named is the rail if the caller has named it.
func (a *API) createPayout(r *http.Request, in posted, request TransferRequest, route tenant.Route, named string) reply {
	if request.exchanged(&in.mistakes, false) != "" {
		return refuse(in.mistakes.problem())
	}
	flow, p := flowFor(in.caller, tenant.PurposePayout)
	if p != nil {
		return refuse(p)
	}
	id := in.id
	s := a.starting(in, id)
	s.describe(request)
	terms := s.payoutTerms(route)
	terms.Reroute = terms.ExecuteAt != 0 && named == ""
	terms.ConfirmMillis = request.confirmMillis(in.caller)
	expires, _ := request.expires() // it was validated
	return a.begin(r.Context(), in, work{
		api: apiTransfer, flow: flow, id: id, hash: in.hash(named), variables: s, terms: &terms, answer: Created{id}, expires: expires,
	})
}
