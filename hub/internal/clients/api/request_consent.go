package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/consent"
	"github.com/payhub/payhub/internal/auth"
)

// ConsentRequest is the body of POST …/{transactionId}/consent, of requests to pay and of transfers.
type ConsentRequest struct {
	Accept *bool `json:"accept"`
}

// consent serves POST /channel/transactionRequest/{transactionId}/consent: the payer's institution answers a request to pay
// for its customer. The first answer counts; the same again is told so, another one is refused.
func (a *API) consent(r *http.Request) reply {
	caller, accept, p := a.readConsent(r)
	if p != nil {
		return refuse(p)
	}
	askedAndRecorded := func(ctx context.Context, payer tenant.Tenant, id string) (contract.Outcome, *Problem) {
		before, p := a.asked(ctx, payer, id)
		if p != nil || before != "" || !accept {
			return before, p
		}
		if err := consent.Record(ctx, a.engine, payer.ID, id); err != nil {
			return "", engineProblem(ctx, err, "")
		}
		return "", nil
	}
	return noteConsent(r, accept, a.passConsent(r, caller, accept, askedAndRecorded))
}

func noteConsent(r *http.Request, accept bool, response reply) reply {
	if response.problem == nil {
		auth.NoteEffect(r.Context(), "payment %s gets accept=%t", r.PathValue("transactionId"), accept)
	}
	return response
}

func (a *API) readConsent(r *http.Request) (caller tenant.Tenant, accept bool, p *Problem) {
	caller, body, p := a.takeAnswer(r)
	if p != nil {
		return caller, false, p
	}
	var v violations
	var request ConsentRequest
	if decode(body, &request, &v) && request.Accept == nil {
		v.add(codeMissing, "accept", "is missing: true when the payer agrees, false when not")
	}
	if p := v.problem(); p != nil {
		return caller, false, p
	}
	return caller, *request.Accept, nil
}

// passConsent passes a payer's answer on. asked finds what it is about, and what was answered before.
func (a *API) passConsent(
	r *http.Request, caller tenant.Tenant, accept bool, asked func(context.Context, tenant.Tenant, string) (contract.Outcome, *Problem),
) reply {
	id := r.PathValue("transactionId")
	before, p := asked(r.Context(), caller, id)
	if p != nil {
		return refuse(p)
	}
	if before != "" {
		return consented(accept, before)
	}
	outcome, err := a.engine.PublishWithOutcome(r.Context(), sdk.Message{
		Name: contract.MessagePayerConsent, CorrelationKey: id, Variables: contract.ConsentMessage{Consent: contract.Consent{Accept: accept}},
	})
	switch {
	case err != nil:
		return refuse(engineProblem(r.Context(), err, ""))
	case outcome.Outcome == sdk.Correlated:
		return ok(Acted{Outcome: outcome.Outcome.String()})
	}
	// Somebody else may have answered in between.
	if before, p = asked(r.Context(), caller, id); p == nil && before != "" {
		return consented(accept, before)
	}
	return refuse(problem(http.StatusConflict, codeNoTransfer, "nothing waits for the payer's consent now; query the state").at("transactionId"))
}

// takeAnswer reads a POST that starts nothing but answers something: who sends it, and what it says. Its signature is checked.
func (a *API) takeAnswer(r *http.Request) (caller tenant.Tenant, body []byte, p *Problem) {
	if caller, p = a.caller(r); p != nil {
		return caller, nil, p
	}
	raw, p := readBody(r)
	if p != nil {
		return caller, nil, p
	}
	if p := a.verify(r, caller, raw); p != nil {
		return caller, nil, p
	}
	body, p = canonical(raw)
	return caller, body, p
}

// asked finds a request to pay that a tenant's customer got, be it of another tenant of this hub or over a Mojaloop scheme,
// and says what was answered: empty when nothing yet.
func (a *API) asked(ctx context.Context, payer tenant.Tenant, id string) (contract.Outcome, *Problem) {
	if !mayBeID(id) {
		return "", notFound()
	}
	keys := []sdk.OnceKey{{Tenant: payer.ID, API: contract.APISchemeTransactionRequests, Key: id}}
	for _, t := range a.tenants.All() {
		keys = append(keys, sdk.OnceKey{Tenant: t.ID, API: apiRequest, Key: id})
	}
	for _, key := range keys {
		view, err := a.engine.Lookup(ctx, key)
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		if err != nil {
			return "", engineProblem(ctx, err, "")
		}
		var request struct {
			Tenant  string          `json:"tenantId"`
			Consent contract.Result `json:"consent"`
		}
		if json.Unmarshal(view.Variables, &request) != nil || request.Tenant != payer.ID {
			return "", notFound()
		}
		return request.Consent.Outcome, nil
	}
	return "", notFound()
}

// consented compares an answer with the one that counted.
func consented(accept bool, before contract.Outcome) reply {
	if accept != (before == contract.Done) {
		return refuse(problem(http.StatusConflict, codeExists, "a different response was given before").at("accept"))
	}
	answer := ok(Acted{Outcome: sdk.Correlated.String()})
	answer.header = http.Header{headerReplayed: {"true"}}
	return answer
}

// mayBeID reports whether a payment or a request to pay can have an id. A scheme's participants choose the form of theirs.
func mayBeID(id string) bool { return id != "" && printable(id, 128) }
