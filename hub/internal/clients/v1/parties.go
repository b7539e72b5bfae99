package v1

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/lookup"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/partyid"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/platform/retry"
)

// lookupsPerSecond slows down a caller that harvests names.
const lookupsPerSecond = 10

// parties serves /v1/parties and /v1/accounts.
type parties struct {
	*API
	limiters *sync.Map // *rate.Limiter by caller
}

func (h parties) get(r *rest.Request) (rest.Response, error) {
	query := r.URL.Query()
	party := public.Party{Type: r.PathValue("type"), ID: r.PathValue("id"), SubID: query.Get("subId")}
	party.Institution, party.BankCode = query.Get("institution"), query.Get("bankCode")
	if err := intake.CheckIdentifier("type", party.Type, "id", party.ID).Err(); err != nil {
		return rest.Response{}, problemOf(err)
	}
	if err := intake.CheckSegment("subId", party.SubID).Err(); err != nil {
		return rest.Response{}, problemOf(err)
	}
	if query.Has("currency") {
		if err := rest.Check("currency", "Currency", query.Get("currency")); err != nil {
			return rest.Response{}, err
		}
	}
	if err := h.limit(r); err != nil {
		return rest.Response{}, err
	}
	result, err := h.lookUp(r.Context(), r.Tenant, party, query.Get("currency"))
	switch {
	case err != nil:
		return rest.Response{}, err
	case result.Outcome == contract.Done:
		party.Name, party.Institution, party.Attributes = result.Name, result.Institution, result.Attributes
		return rest.OK(party), nil
	case result.IsRejected():
		return rest.Response{}, rest.Errorf(rest.NotFound, "the party cannot be paid: %s", cmp.Or(result.Reason, string(result.Code)))
	}
	return rest.Response{}, rest.Errorf(rest.Unavailable, "the party's institution did not respond; repeat the request")
}

func (h parties) limit(r *rest.Request) error {
	limiter, _ := h.limiters.LoadOrStore(r.Tenant.ID+" "+auth.Origin(r.Context()), rate.NewLimiter(lookupsPerSecond, lookupsPerSecond))
	if !limiter.(*rate.Limiter).AllowN(h.Now(), 1) {
		return rest.Errorf(rest.TooManyRequests, "a caller may make %d lookups a second", lookupsPerSecond)
	}
	return nil
}

// holderOf returns the zero value for a party that has no place or no account, and at a rail that gives no names.
func (h parties) holderOf(ctx context.Context, caller tenant.Tenant, party public.Party, currency string) (payment.Holder, error) {
	found, err := h.lookUp(ctx, caller, party, currency)
	if _, hasNone := errors.AsType[*rest.Problem](err); hasNone {
		return payment.Holder{}, nil
	}
	if err == nil && found.Outcome != contract.Done && !found.IsRejected() {
		err = &intake.UnavailableError{Cause: errors.New("the counterparty's institution did not respond")}
	}
	return payment.Holder{Account: found.Account, Name: found.Name}, err
}

// lookUp finds a party where a payment to it would go.
func (h parties) lookUp(ctx context.Context, caller tenant.Tenant, party public.Party, currency string) (lookup.Result, error) {
	id, at := party.Identifier(), party.Institution
	id.FSP = ""
	id, err := caller.Dial(id)
	if err != nil {
		return lookup.Result{}, rest.Invalid("id", "%v", err)
	}
	if route, routed := caller.RouteFor(id, currency); routed && at == "" {
		if route.MayReachStranger(id, party.BankCode) {
			return lookup.Result{}, rest.Invalid("institution", "is missing: %v", tenant.ErrLocalIdentifier)
		}
		at = route.Rails[0]
	}
	if caller.HasRail(at) {
		return h.onRail(rail.WithBankCode(ctx, party.BankCode), caller.ID, at, id)
	}
	if party.BankCode != "" {
		return lookup.Result{}, rest.Invalid("bankCode", "needs a rail: name one as institution")
	}
	holder, err := h.Tenants.Payee(caller, id, at)
	if err != nil {
		return lookup.Result{}, rest.Invalid("institution", "must be a tenant of this hub, or one of the rails %v", caller.RailIDs())
	}
	isOwn := at == caller.ID || at == "" && id.Type == partyid.Account
	if caller.Scheme == tenant.SchemeMojaloop && !isOwn {
		id.FSP = party.Institution
		return h.LookUpAtScheme(ctx, caller.ID, id)
	}
	return lookup.AtTenant(ctx, h.Engine, caller.ID, holder.ID, id, currency)
}

// ConfirmHolder returns the DFSP that holds a party, as a tenant's participant in a Mojaloop scheme confirms it. Calls with the same
// query share one request to the oracle.
type ConfirmHolder func(ctx context.Context, tenant string, found contract.Party, query int64) (contract.SchemeAnswer, error)

// LookUpAtScheme finds a party over a tenant's Mojaloop scheme. Like a payment, a lookup that names no DFSP tries the own customers first.
func (a *API) LookUpAtScheme(ctx context.Context, tenantID string, party contract.Party) (lookup.Result, error) {
	if party.FSP == "" {
		own, err := lookup.AtTenant(ctx, a.Engine, tenantID, tenantID, party, "")
		isElsewhere := own.IsRejected() && (own.Code == contract.CodePartyNotFound || partyid.IsGlobal(party))
		if err != nil || !isElsewhere {
			return own, err
		}
	}
	return parties{API: a}.atScheme(ctx, tenantID, party)
}

// atScheme looks a party up over Mojaloop. A lookup that names no DFSP may get the response to one that does, and its caller would then
// pay a namesake. In that case it is repeated at the DFSP to which the oracle points.
func (h parties) atScheme(ctx context.Context, tenantID string, party contract.Party) (lookup.Result, error) {
	result, err := lookup.ByFlow(ctx, h.Engine, tenantID, flows.MojaloopPartyLookup, map[string]any{
		"tenant": tenantID, "party": party, "partyTimeout": lookup.Timeout.Seconds(),
	})
	if err != nil || party.FSP != "" || result.Outcome != contract.Done {
		return result, err
	}
	party.FSP = result.Institution
	query := rand.Int64()
	for range (retry.Backoff{Min: 100 * time.Millisecond, StopAt: lookup.Timeout}).Polls(ctx) {
		holder, err := h.ConfirmHolder(ctx, tenantID, party, query)
		switch {
		case err != nil, holder.Outcome == contract.Rejected:
			return lookup.Result{}, err
		case strings.EqualFold(holder.FSP, party.FSP):
			return result, nil
		case holder.Outcome == contract.Done:
			party.FSP = holder.FSP
			return h.atScheme(ctx, tenantID, party)
		}
	}
	return lookup.Result{}, nil
}

func (h parties) onRail(ctx context.Context, tenantID, railID string, party contract.Party) (lookup.Result, error) {
	rails, err := h.Rails()
	on := rails.Find(tenantID, railID)
	if err != nil || on == nil {
		return lookup.Result{}, err
	}
	name, answer := on.FindParty(ctx, party)
	result := lookup.Result{Name: name, Institution: railID}
	switch {
	case answer.State == rail.Done && name == "":
		return result, rest.Errorf(rest.NotSupported, "the rail %s gives no names", railID)
	case answer.State == rail.Done:
		result.Outcome = contract.Done
	case answer.State == rail.Rejected && !answer.Halted:
		result.Result = contract.Result{Outcome: contract.Rejected, Code: cmp.Or(answer.Code, contract.CodePartyNotFound), Reason: answer.Reason}
	}
	return result, nil
}
