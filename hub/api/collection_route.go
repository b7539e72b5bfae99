package api

import (
	"context"
	"net/http"
	"strings"

	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/tenant"
)

// routeCollection starts a valid collection on a rail, or in the tenant's flow for a scheme and an account system. api is the
// namespace of its key.
func routeCollection(ctx context.Context, a *API, in posted, request TransferRequest, api, scheme, ams string) reply {
	onRail, purpose := in.caller.HasRail(scheme), tenant.PurposeCollection
	if onRail {
		purpose = tenant.PurposeRailCollection
	}
	flow, p := flowFor(in.caller, purpose, "{scheme}", scheme, "{ams}", ams)
	switch {
	case p != nil && len(in.caller.Rails) > 0:
		return refuse(unknownScheme(in.caller, p))
	case p != nil:
		return refuse(p)
	case request.Confirm && !onRail:
		in.mistakes.add(codeFormat, "confirm", "needs one of the rails %v as %s", in.caller.Rails, headerScheme)
		return refuse(in.mistakes.problem())
	}
	s := a.starting(in, in.id)
	s.describe(request)
	s.PayeeTenant, s.DestinationFSP, s.PartyIDType, s.PartyID = in.caller.ID, in.caller.ID, s.Payer.Type, s.Payer.ID
	w := work{api: api, flow: flow, id: in.id, hash: in.hash(scheme), variables: s, terms: new(s.terms()), answer: Created{in.id}}
	if onRail {
		w.terms.PayerRail, w.terms.ConfirmMillis = scheme, request.confirmMillis(in.caller)
		return a.begin(ctx, in, w)
	}
	w.legacy = &intake.Legacy{}
	answer := a.begin(ctx, in, w)
	template, _ := in.caller.FlowFor(purpose)
	p = finalIfUndeployed(answer.problem)
	if p != nil && p.status == http.StatusNotImplemented && strings.Contains(template, "{scheme}") {
		return refuse(unknownScheme(in.caller, p))
	}
	return answer
}

func unknownScheme(caller tenant.Tenant, cause *Problem) *Problem {
	var v violations
	v.add(codeFormat, headerScheme, "is none of the rails %v, and %s", caller.Rails, cause.Description)
	return v.problem()
}
