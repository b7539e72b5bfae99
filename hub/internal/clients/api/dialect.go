package api

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/phee/dialect"
	"github.com/payhub/payhub/internal/phee/observer"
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

// repeatedData are the entries of a paybill's customData that repeat the request. The flow gets the values that the hub has checked.
var repeatedData = []string{contract.VarTenant, "clientCorrelationId", "currency"}

// addDialect gives the flow of a GSMA transaction each entry of its customData as a variable.
func addDialect(in *posted, o *intake.Order) {
	variables := in.caller.PaymentHubEE.Dialect().Transaction(in.body, in.caller.ID)
	for _, d := range o.Channel.CustomData {
		switch {
		case slices.Contains(repeatedData, d.Key):
			continue
		case d.Key == observer.VarConfirmation && string(d.Value) != "false":
			in.mistakes.add(codeFormat, "customData."+d.Key, "must be false: only the provider confirms a payment")
		case d.Key == observer.VarConfirmation:
			o.Channel.Paybill, o.Via = true, cmp.Or(o.Via, in.caller.ID)
		case d.Key != "initiatorFspId" && intake.IsOwnVariable(d.Key): // That one is a paybill's short code.
			in.mistakes.add(codeFormat, "customData."+d.Key, "would replace a variable of the hub: give it another key")
		}
		variables[d.Key] = d.Value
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
	verdict, err := caller.PaymentHubEE.Dialect().ValidatePaybill(r.Context(), caller.ID, r.Header.Get(headerAMS), body)
	switch {
	case errors.Is(err, dialect.ErrNoValidator):
		return refuse(problem(http.StatusBadRequest, codeFormat, headerAMS+" "+err.Error()).at(headerAMS))
	case err != nil:
		p = problem(http.StatusServiceUnavailable, codeUnreachable, "the account system's connector has not validated the account")
		p.cause = err
		return refuse(p)
	}
	return ok(verdict)
}
