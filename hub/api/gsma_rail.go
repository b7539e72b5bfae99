package api

import (
	"net/http"

	"github.com/payhub/payhub/hub/tenant"
)

// railFlow returns the flow of a GSMA request if it goes over a rail. It does unless the tenant has another flow for that request.
func (w gsmaWork) railFlow(caller tenant.Tenant) (flow string, onRail bool) {
	purpose := tenant.PurposePayout
	if w.api == apiGSMADeposit {
		purpose = tenant.PurposeRailCollection
	}
	flow, _ = caller.FlowFor(purpose) // it has a default
	bound, _ := caller.FlowFor(w.purpose)
	return flow, len(caller.Rails) > 0 && (bound == "" || bound == flow)
}

// routeGSMAOnRail starts a deposit as a collection, and a transfer or transaction as a payout. The payment keeps the namespace of its
// route, so that a request which is repeated after a change of flows is not paid again.
func routeGSMAOnRail(a *API, r *http.Request, in posted, w gsmaWork, flow string) reply {
	header := headerPayee
	route, routed := in.caller.RouteFor(w.request.Payee.PartyIDInfo, w.request.Amount.Currency)
	if w.api == apiGSMADeposit {
		header, routed = headerScheme, false
	}
	if named := one(r, &in.mistakes, header); named != "" {
		route, routed = tenant.Route{Rails: []string{named}}, in.caller.HasRail(named)
	}
	if !routed {
		if _, unbound := flowFor(in.caller, w.purpose); unbound != nil {
			unbound.Description += ", and " + header + " names none of its rails"
			return refuse(unbound)
		}
		in.mistakes.add(codeFormat, header, "must be one of the rails %v", in.caller.Rails)
	}
	if p := in.mistakes.problem(); p != nil {
		return refuse(p)
	}
	s, err := a.gsmaStarting(in, in.id, w.request, "")
	if err != nil {
		return refuse(internal("the request cannot be passed to its flow; nothing was started"))
	}
	terms := s.payoutTerms(route)
	if w.api == apiGSMADeposit {
		s.PayeeTenant, s.DestinationFSP = in.caller.ID, in.caller.ID
		terms = s.terms()
		terms.PayerRail = route.Rails[0]
	}
	return a.begin(r.Context(), in, work{
		api: w.api, flow: flow, id: in.id, hash: in.hash(w.named, w.more...), variables: s, terms: &terms, answer: w.answer(in.id),
	})
}
