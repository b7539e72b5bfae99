package api

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/platform/signature"
)

// ResponseSigners sign the successful responses to the callers of some tenants, by tenant id.
func ResponseSigners(signers map[string]*signature.Signer) Option {
	return func(a *API) { a.signers = signers }
}

// write sends a response. The class by which Payment Hub EE's callers read an error cannot be constructed with errorParameters.
func (a *API) write(w http.ResponseWriter, r *http.Request, status int, body any) error {
	caller, _ := a.tenants.Get(cmp.Or(r.Header.Get(headersTenant[0]), r.Header.Get(headersTenant[1])))
	if p, isProblem := body.(*Problem); isProblem && caller.PaymentHubEE.Enabled {
		p.Parameters = nil
	}
	text, err := json.Marshal(body)
	text = append(text, '\n')
	if signer := a.signers[caller.ID]; signer != nil && err == nil && status < http.StatusBadRequest {
		err = signer.Sign(signature.Message{Header: w.Header(), Body: text}, a.now())
	}
	w.WriteHeader(status)
	_, unsent := w.Write(text)
	return errors.Join(err, unsent)
}

func noFile() *Problem {
	p := problem(http.StatusBadRequest, codeMissing, "data is missing: the request has no file")
	p.Information = "File not uploaded"
	return p
}

// addDialect gives the flow of a GSMA transaction each entry of its customData as a variable.
func addDialect(in *posted, o *intake.Order) {
	site := in.caller.PaymentHubEE.Dialect()
	variables := site.Transaction(in.body, in.caller.ID)
	for _, d := range o.Channel.CustomData {
		isPaybill, err := site.AddDatum(variables, d.Key, d.Value, intake.IsOwnVariable)
		if err != nil {
			in.mistakes.add(codeFormat, "customData."+d.Key, "%v", err)
		}
		if isPaybill {
			o.Channel.Paybill, o.Via = true, cmp.Or(o.Via, in.caller.ID)
		}
	}
	o.Channel.Dialect = variables
}

// validatePaybill serves the validation that a provider's connector sends. It starts nothing, so it needs no idempotency key.
func (a *API) validatePaybill(r *http.Request, caller tenant.Tenant) reply {
	body, p := readBody(r)
	if p == nil {
		p = a.verify(r, caller, body)
	}
	if p == nil {
		body, p = canonical(body)
	}
	if p != nil {
		return refuse(p)
	}
	site, ams := caller.PaymentHubEE.Dialect(), r.Header.Get(headerAMS)
	if site.Validators[ams] == "" {
		const reason = headerAMS + " names no account system in the tenant's paymentHubEE.validators"
		return refuse(problem(http.StatusBadRequest, codeFormat, reason).at(headerAMS))
	}
	verdict, err := site.ValidatePaybill(r.Context(), caller.ID, ams, body)
	if err != nil {
		p = problem(http.StatusServiceUnavailable, codeUnreachable, "the account system's connector has not validated the account")
		p.cause = err
		return refuse(p)
	}
	return ok(verdict)
}
