package api

import (
	"context"
	"net/http"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/jsonbody"
	"github.com/payhub/payhub/hub/internal/rules/directory"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/platform/httpguard"
	"github.com/payhub/payhub/internal/platform/signature"
)

// posted is what every POST that starts something brings, whatever it starts.
type posted struct {
	caller      tenant.Tenant
	callerID    string // the caller's own id: the idempotency key
	body        []byte // canonical
	callback    string // where to call back; may be empty
	batch       string
	institution string
	program     string
	createdBy   string
	trace       trace.Context // of the caller; none when it named none, or one that cannot be read
	mistakes    violations    // in headers; those of the body are added
	// directory has the accounts that stand in for the missing payer of a transfer.
	directory directory.Directory
}

// take reads what every POST has and checks its signature. A problem is one that keeps the rest from being looked at.
func (a *API) take(r *http.Request, api string, tenantHeaders ...string) (in posted, p *Problem) {
	if in.caller, p = a.caller(r, tenantHeaders...); p != nil {
		return in, p
	}
	raw, p := readBody(r)
	if p != nil {
		return in, p
	}
	if p := a.verify(r, in.caller, raw); p != nil {
		return in, p
	}
	in.headers(r)
	if p := a.overloaded(r.Context(), in, api); p != nil {
		return in, p
	}
	in.body, p = canonical(raw)
	if p != nil {
		return in, p
	}
	in.body = jsonbody.QuoteAmount(in.body, "amount", "amount")
	return in, nil
}

// envelope must be called after the last mistake is noted.
func (in posted) envelope() intake.Envelope {
	e := intake.Envelope{
		Tenant: in.caller, CreatedBy: in.createdBy, Key: in.callerID, Content: in.body, CallbackURL: in.callback,
		Batch: in.batch, Registrar: in.institution, Program: in.program, Trace: in.trace, Entrance: contract.EntranceChannel,
	}
	if p := in.mistakes.problem(); p != nil {
		e.Rejection = p
	}
	return e
}

// submit gives an order to intake, even one with mistakes: it may repeat a request that an earlier release or setting has accepted.
func (a *API) submit(r *http.Request, in posted, o intake.Order, names map[intake.Field]string) reply {
	o.Envelope = in.envelope()
	o.RequestID = httpguard.RequestID(r.Context())
	accepted, err := a.intake().Submit(r.Context(), o)
	return outcome{names, in.caller.ConflictStatus}.reply(r.Context(), accepted, err)
}

// startFlow starts a tenant's flow that moves no money. more are the values besides the body that change what it does.
func (a *API) startFlow(r *http.Request, in posted, api, purpose string, variables any, more ...string) reply {
	var accepted intake.Accepted
	flow, err := intake.FlowFor(in.caller, purpose)
	if err == nil {
		key := sdk.OnceKey{Tenant: in.caller.ID, API: api, Key: transactionID(in.caller.ID, api, in.callerID)}
		once := sdk.Once{OnceKey: key, BodyHash: in.envelope().Hash(in.caller.ID, more...), ProcessID: flow, Variables: variables}
		accepted, err = a.intake().StartFlow(r.Context(), once)
	}
	return outcome{channelNames, in.caller.ConflictStatus}.reply(r.Context(), accepted, err)
}

// overloaded refuses a request that could not begin now whatever its body says: in a flood, parsing bodies is most of what refusals cost.
func (a *API) overloaded(ctx context.Context, in posted, api string) *Problem {
	if a.orders.Admit == nil || api == apiRefund { // whose id, and so its partition, is not known yet
		return nil
	}
	key := sdk.OnceKey{Tenant: in.caller.ID, API: api, Key: transactionID(in.caller.ID, api, in.callerID)}
	done, err := a.orders.Admit(sdk.Once{OnceKey: key, MaxJobWait: a.orders.JobWait})
	if err != nil {
		return engineProblem(ctx, err, "")
	}
	done()
	return nil
}

// headers reads what every POST may say beside its body.
func (in *posted) headers(r *http.Request) {
	in.trace, _ = trace.Parse(r.Header.Get(trace.Parent), r.Header.Get(trace.State))
	in.createdBy = auth.Origin(r.Context())
	v := &in.mistakes
	in.callerID = correlation(r, v)
	if in.callback = oneUpTo(callback.MaxURL, r, v, headersCallback...); in.callback != "" {
		policy := callback.Policy{Hosts: in.caller.Callbacks.Hosts, Private: in.caller.Callbacks.Private}
		if err := policy.Check(in.callback); err != nil {
			v.add(codeFormat, headerCallback, "%s", strings.TrimPrefix(err.Error(), "this address "))
		}
	}
	in.batch, in.institution, in.program = one(r, v, headerBatch), one(r, v, headerInstitution), one(r, v, headerProgram)
}

// verify checks X-SIGNATURE when the tenant's callers sign. A replay within the window of its Date is harmless: its
// idempotency key is signed too, and gets the first answer again.
func (a *API) verify(r *http.Request, caller tenant.Tenant, body []byte) *Problem {
	verifier := a.verifiers[caller.ID]
	if verifier == nil {
		if mode := signature.Scheme(caller.Signature.Mode); mode != "" && mode != signature.Off {
			return internal("this tenant's signature keys are not loaded; nothing was started")
		}
		return nil
	}
	err := verifier.Verify(signature.Message{Method: r.Method, Path: r.URL.RequestURI(), Header: r.Header, Body: body}, a.now())
	if err == nil {
		return nil
	}
	p := problem(http.StatusBadRequest, codeSignature, err.Error()).at(signature.Header)
	p.cause = err
	return p
}

// decode reads a canonical body into a type. Fields that the type has not are left alone. False means that a mistake was
// noted and nothing more can be said about the body.
func decode(body []byte, into any, v *violations) bool {
	found, decoded := jsonbody.Decode(body, into)
	v.addAll(found)
	return decoded
}
