package api

import (
	"context"
	"crypto/sha256"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/callback"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// The namespaces of idempotency keys, one per API. They never change.
const (
	apiTransfer         = journal.APITransfer
	apiRequest          = journal.APIRequest
	apiRefund           = journal.APIRefund
	apiCollection       = journal.APICollection
	apiGSMATransfer     = journal.APIGSMATransfer
	apiGSMADeposit      = journal.APIGSMADeposit
	apiGSMATransaction  = journal.APIGSMATransaction
	apiRegistration     = "partyRegistration"
	apiBulkRegistration = "partyRegistration.bulk"
	apiRemoval          = "partyRegistration.removal"
	apiHolder           = "partyRegistration.holder"
	apiValidation       = "accountValidation"
)

// TransferAPIs are the namespaces of idempotency keys of payments, those that move money.
func TransferAPIs() []string { return slices.Clone(transferAPIs) }

var transferAPIs = []string{apiTransfer, apiGSMATransfer, apiGSMADeposit, apiGSMATransaction, apiCollection}

// work is what a request comes to: one instance, started once.
type work struct {
	api       string
	flow      string
	id        string
	hash      []byte
	variables any
	terms     *payment.Terms // nil if it is no payment
	legacy    *intake.Legacy // nil if only a flow with legs can run the payment
	request   *payment.Terms // nil unless it is a request to pay or a refund
	answer    any
	with      string // the other institution, if there is one
	namesDFSP bool
	expires   time.Time // from when on it is not begun; zero is never
}

// flowFor is the process that a tenant has for a purpose. What it leaves to the request ({scheme} …) is put in from pairs of
// placeholder and value, which are checked before.
func flowFor(t tenant.Tenant, purpose string, pairs ...string) (string, *Problem) {
	flow, ok := t.FlowFor(purpose)
	if !ok || flow == "" {
		return "", problem(http.StatusNotImplemented, codeNotThere,
			"no flow for "+purpose+" is configured for tenant "+t.ID+" (name one in hub.tenants, flows)")
	}
	return strings.NewReplacer(pairs...).Replace(flow), nil
}

// transactionID derives the payment's id from whose, which and what the caller calls it, so that a repeat names the
// same payment, and so do the keys that account systems see: even if a payment were started twice, its money would
// move once. A UUID of version 5 (RFC 9562): schemes take it as their transfer id, and FSPIOP 1.x takes no later version.
// Nobody but the tenant chooses the callerID, so a collision that is made on purpose harms its maker alone.
func transactionID(tenantID, api, callerID string) string {
	return journal.TransactionID(tenantID, api, callerID)
}

// hashOf tells requests apart: the canonical body and the headers that change what is done.
func hashOf(body []byte, headers ...string) []byte {
	h := sha256.New()
	for _, text := range headers {
		h.Write([]byte(text))
		h.Write([]byte{0})
	}
	h.Write(body)
	return h.Sum(nil)
}

// hash is hashOf for a request with its headers. The first three are always in it, as they were from the beginning; those
// that came later only when they are there, so that keys from before still match.
func (in posted) hash(institution string, more ...string) []byte {
	headers := []string{institution, in.batch, in.institution}
	for _, later := range append([]string{in.callback, in.program}, more...) {
		if later != "" {
			headers = append(headers, later)
		}
	}
	if in.order != nil {
		return hashOf(in.order, headers...)
	}
	return hashOf(in.body, headers...)
}

// begin starts the work and its callback, atomically and once.
func (a *API) begin(ctx context.Context, in posted, w work) reply {
	answer := ok(w.answer)
	answer.transactionID = w.id
	once := sdk.Once{OnceKey: sdk.OnceKey{Tenant: in.caller.ID, API: w.api, Key: w.id}, BodyHash: w.hash, ProcessID: w.flow, Variables: w.variables}
	if w.request != nil {
		once.Journal = journal.OpenRequest(*w.request)
	}
	if in.callback != "" {
		once.Companions = []sdk.Once{callback.Once(flows.CallbackDelivery, in.caller.ID, contract.CallbackOrder{
			API: w.api, TransactionID: w.id, URL: in.callback, CorrelationID: in.callerID,
		})}
	}
	if p := a.expired(ctx, in, w, once.OnceKey); p != nil {
		return refuse(p)
	}
	once.MaxJobWait, once.Calls = a.jobWait, []string{in.caller.ID, w.with}
	if w.terms != nil {
		once.Calls = append(once.Calls, w.terms.Targets()...)
	}
	if w.terms != nil && w.terms.Received != "" { // the money has arrived, and its provider may not repeat the report
		once.MaxJobWait = 0
	} else if a.admit != nil {
		done, err := a.admit(once)
		if err != nil {
			return refuse(engineProblem(ctx, err, w.flow))
		}
		defer done()
		once.MaxJobWait = 0
	}
	created, err := retryCreate(ctx, func() (bool, error) { return w.create(ctx, a, once) })
	if err == nil && in.reusedKey {
		err = a.bindReusedKey(ctx, in, once.OnceKey)
	}
	switch {
	case errors.Is(err, sdk.ErrNotSupported) && in.callback != "":
		return refuse(problem(http.StatusNotImplemented, codeNotThere,
			"the engine behind this hub is a plain Zeebe, which cannot look up payments, so callbacks are not available; nothing was started").at(headerCallback))
	case errors.Is(err, sdk.ErrNotSupported):
		return a.beginPlain(ctx, w)
	case errors.Is(err, sdk.ErrKeyReused):
		return refuse(keyReused(in.caller, err))
	case err != nil:
		return refuse(engineProblem(ctx, err, w.flow))
	case !created:
		answer.header = http.Header{headerReplayed: {"true"}}
	}
	return answer
}

// keyReused is the problem of an idempotency key that belongs to another request.
func keyReused(caller tenant.Tenant, cause error) *Problem {
	p := problem(caller.ConflictStatus, codeExists, "Transaction already Exists: "+headerCorrelation+" was used before for another request")
	p.cause = cause
	return p.at(headerCorrelation)
}

// create starts the work's instance.
func (w work) create(ctx context.Context, a *API, once sdk.Once) (created bool, err error) {
	if w.terms == nil {
		_, created, err = a.engine.CreateOnce(ctx, once)
		return created, err
	}
	r := intake.Request{Once: once, Terms: *w.terms, Legacy: w.legacy, NamesDFSP: w.namesDFSP}
	if moved := w.terms.Received != "" || w.terms.ReturnOf != ""; !moved {
		r.Single, r.Validate = w.terms.ExecuteAt <= a.now().UnixMilli(), requirements{a.rails}.validate
	}
	return intake.StartOn(ctx, a.engine, r)
}

// expired refuses work whose time is over. The repeat of a request that came in time still gets its first answer.
func (a *API) expired(ctx context.Context, in posted, w work, key sdk.OnceKey) *Problem {
	var field string
	switch now := a.now(); {
	case !w.expires.IsZero() && !now.Before(w.expires):
		field = "expiration"
	case in.instruction.ExpiresAt > 0 && in.instruction.ExpiresAt <= now.UnixMilli():
		field = "expiresAt"
	default:
		return nil
	}
	switch _, err := a.engine.Lookup(ctx, key); {
	case errors.Is(err, sdk.ErrNotFound), errors.Is(err, sdk.ErrNotSupported):
		return problem(http.StatusBadRequest, codeExpired, field+" has passed; this request starts nothing").at(field)
	case err != nil:
		return engineProblem(ctx, err, w.flow)
	}
	return nil
}

// retryCreate repeats the call while the engine has no leader: the log decides whether the first one got through.
func retryCreate(ctx context.Context, create func() (bool, error)) (created bool, err error) {
	for pause := 50 * time.Millisecond; ; pause *= 2 {
		created, err = create()
		if status.Code(err) != codes.Unavailable || !wait(ctx, pause) {
			return created, err
		}
	}
}

// beginPlain starts the work on a plain Zeebe, and says what that cannot promise. What still holds is that the money moves
// once: the payment's id, and with it every key at the account systems, derives from the caller's id.
func (a *API) beginPlain(ctx context.Context, w work) reply {
	if _, err := a.engine.Create(ctx, w.flow, w.variables); err != nil {
		return refuse(engineProblem(ctx, err, w.flow))
	}
	a.log.Warn("the engine is a plain Zeebe: a repeated request starts its flow again, and payments cannot be looked up")
	answer := ok(w.answer)
	answer.transactionID = w.id
	answer.header = http.Header{headerWarning: {`299 payhub "plain Zeebe: a repeat starts the flow again; GET of this payment is not available"`}}
	return answer
}

// wait pauses, unless the context ends before.
func wait(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
