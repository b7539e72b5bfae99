package api

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/tenant"
)

// Created is the answer to what starts a payment.
type Created struct {
	TransactionID string `json:"transactionId"`
}

// createTransfer serves POST /channel/transfer. The same caller's id with the same request gets the same answer,
// also much later and from another hub; with another request it is refused.
func (a *API) createTransfer(r *http.Request) reply {
	in, p := a.take(r, apiTransfer)
	if p != nil {
		return refuse(p)
	}
	request := parseTransfer(in.body, &in.mistakes)
	in.instruction = readInstruction(in.body, &in.mistakes)
	if request.AuthenticationType != "" {
		in.mistakes.add(codeFormat, "authenticationType", "must be empty: one-time passwords are for requests to pay")
	}
	named := one(r, &in.mistakes, headerPayee)
	payerCurrency := request.exchanged(&in.mistakes, in.caller.Scheme == tenant.SchemeMojaloop)
	if p := in.mistakes.problem(); p != nil {
		return refuse(p)
	}
	first := repeat{api: apiTransfer, named: cmp.Or(named, request.Payee.PartyIDInfo.FSP), answer: Created{in.id}}
	answer := first.or(r.Context(), a.engine, in, a.routeTransfer(r, in, request, named, payerCurrency))
	return warnOfUnread(answer, in.body, request, instructionFields{})
}

// routeTransfer starts a valid transfer on its rail, or with the payee's institution.
func (a *API) routeTransfer(r *http.Request, in posted, request TransferRequest, named, payerCurrency string) reply {
	route, routed := in.caller.RouteFor(request.Payee.PartyIDInfo, request.Amount.Currency)
	unnamed := named == "" && request.Payee.PartyIDInfo.FSP == ""
	// Only the scheme converts, so the other rails of its route cannot take a conversion.
	converts := payerCurrency != "" && route.Decision == "" && slices.Contains(route.Rails, tenant.SchemeMojaloop)
	routed = routed && unnamed && !converts
	if routed {
		named = route.Rails[0]
	}
	payee, p := a.institutions(request, in.caller, named)
	switch {
	case p != nil:
		return refuse(p)
	case routed:
		return a.createPayout(r, in, request, route, "")
	case in.caller.HasRail(payee.ID):
		return a.createPayout(r, in, request, tenant.Route{Rails: []string{payee.ID}}, payee.ID)
	case in.instruction.To.BankCode != "" && unnamed && in.caller.FallbackFlow != "": // a tenant's own flow may read the code
		in.mistakes.add(codeFormat, "payee.bankCode", "needs a rail, and no route matches: name one as payee.partyIdInfo.fspId")
		return refuse(in.mistakes.problem())
	case request.Confirm && payerCurrency != "":
		in.mistakes.add(codeFormat, "confirm", "must be absent: a payment with payerCurrency always waits for the payer's consent")
		return refuse(in.mistakes.problem())
	case request.Confirm && in.caller.Flow == flows.MojaloopTransfer:
		in.mistakes.add(codeFormat, "confirm", "must be absent: the flow mojaloop-transfer cannot stop for a confirmation")
		return refuse(in.mistakes.problem())
	}
	if payee.ID == in.caller.ID && intake.SameParty(request.Payer.PartyIDInfo, request.Payee.PartyIDInfo) {
		in.mistakes.add(codeSameParties, "payee", "is the payer")
		return refuse(in.mistakes.problem())
	}
	flow, p := flowFor(in.caller, tenant.PurposeTransfer)
	if p != nil {
		return refuse(p)
	}
	id := in.id
	s := a.starting(in, id)
	s.describe(request)
	s.PayerCurrency = payerCurrency
	s.PayeeTenant, s.DestinationFSP = payee.ID, payee.ID
	s.PartyIDType, s.PartyID = request.Payee.PartyIDInfo.Type, request.Payee.PartyIDInfo.ID
	expires, _ := request.expires() // it was validated
	overScheme := in.caller.Scheme == tenant.SchemeMojaloop
	w := work{
		api: apiTransfer, flow: flow, id: id, hash: in.hash(payee.ID), variables: s, answer: Created{id}, with: payee.ID, expires: expires,
		terms: new(s.terms()), legacy: &intake.Legacy{PayerCurrency: payerCurrency, FeesOnTop: overScheme && request.AmountType == "RECEIVE"},
		namesDFSP: !unnamed,
	}
	if request.Confirm || in.instruction.ExecuteAt != 0 { // a flow without legs would not stop, so it must not start
		w.legacy, w.terms.ConfirmMillis = nil, request.confirmMillis(in.caller)
		if overScheme {
			w.terms.PayeeTenant, w.terms.PayeeRail = "", tenant.SchemeMojaloop
		}
	}
	return a.begin(r.Context(), in, w)
}

// institutions checks who is named as the payer's and the payee's institution.
func (a *API) institutions(request TransferRequest, payer tenant.Tenant, named string) (tenant.Tenant, *Problem) {
	if fsp := request.Payer.PartyIDInfo.FSP; fsp != "" && fsp != payer.ID {
		return tenant.Tenant{}, problem(http.StatusBadRequest, codePayerFSPID,
			"payer.partyIdInfo.fspId is not the tenant that sends the request").at("payer.partyIdInfo.fspId")
	}
	fsp := request.Payee.PartyIDInfo.FSP
	if named != "" && fsp != "" && named != fsp {
		return tenant.Tenant{}, problem(http.StatusBadRequest, codePayeeFSPID,
			headerPayee+" and payee.partyIdInfo.fspId name different institutions").at(headerPayee)
	}
	if fsp == "" {
		fsp = named
	}
	if payer.HasRail(fsp) {
		return tenant.Tenant{ID: fsp}, nil
	}
	payee, err := a.tenants.Payee(payer, fsp)
	if err != nil && len(payer.Rails) > 0 {
		err = fmt.Errorf("%w; the tenant's rails are %v", err, payer.Rails)
	}
	if err != nil {
		return tenant.Tenant{}, problem(http.StatusBadRequest, codePayeeFSP, err.Error()).at("payee.partyIdInfo.fspId")
	}
	return payee, nil
}
