package v1

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/internal/v1/rest"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment/public"
)

const (
	// lookupsPerSecond slows down a caller that harvests names.
	lookupsPerSecond = 10
	lookupTimeout    = 8 * time.Second
	// apiLookup is the namespace of the instances that look a party up.
	apiLookup = "party.lookup"
)

// parties serves /v1/parties.
type parties struct {
	*API
	limiters *sync.Map // *rate.Limiter by caller
}

// lookedUp is what an account system, a rail or a scheme knows of a party.
type lookedUp struct {
	contract.Result
	Name        string `json:"name"`
	Institution string `json:"fspId"`
	Account     string `json:"account"`
}

func (l lookedUp) isRejected() bool {
	return l.Outcome == contract.Rejected && l.Code != contract.CodeTimeout
}

func (h parties) get(r *rest.Request) (rest.Response, error) {
	query := r.URL.Query()
	party := public.Party{Type: r.PathValue("type"), ID: r.PathValue("id")}
	party.Institution, party.BankCode = query.Get("institution"), query.Get("bankCode")
	if err := intake.CheckIdentifier("type", party.Type, "id", party.ID).Err(); err != nil {
		return rest.Response{}, problemOf(err)
	}
	if query.Has("currency") {
		if err := rest.Check("currency", "Currency", query.Get("currency")); err != nil {
			return rest.Response{}, err
		}
	}
	limiter, _ := h.limiters.LoadOrStore(r.Tenant.ID+" "+auth.Origin(r.Context()), rate.NewLimiter(lookupsPerSecond, lookupsPerSecond))
	if !limiter.(*rate.Limiter).AllowN(h.Now(), 1) {
		return rest.Response{}, rest.Errorf(rest.TooManyRequests, "a caller may make %d lookups a second", lookupsPerSecond)
	}
	result, err := h.lookUp(r.Context(), r.Tenant, party, query.Get("currency"))
	switch {
	case err != nil:
		return rest.Response{}, err
	case result.Outcome == contract.Done:
		party.Name, party.Institution = result.Name, result.Institution
		return rest.OK(party), nil
	case result.isRejected():
		return rest.Response{}, rest.Errorf(rest.NotFound, "the party cannot be paid: %s", cmp.Or(result.Reason, string(result.Code)))
	}
	return rest.Response{}, rest.Errorf(rest.Unavailable, "the party's institution did not respond; repeat the request")
}

// lookUp finds a party where a payment to it would go.
func (h parties) lookUp(ctx context.Context, caller tenant.Tenant, party public.Party, currency string) (lookedUp, error) {
	id, at := party.Identifier(), party.Institution
	id.FSP = ""
	if route, routed := caller.RouteFor(id, currency); routed && at == "" {
		at = route.Rails[0]
	}
	if caller.HasRail(at) {
		return h.onRail(rail.WithBankCode(ctx, party.BankCode), caller.ID, at, id)
	}
	if party.BankCode != "" {
		return lookedUp{}, rest.Invalid("bankCode", "needs a rail: name one as institution")
	}
	if caller.Scheme == tenant.SchemeMojaloop && at != caller.ID {
		return h.byFlow(ctx, caller.ID, flows.MojaloopPartyLookup, map[string]any{
			"tenant": caller.ID, "party": party.Identifier(), "partyTimeout": lookupTimeout.Seconds(),
		})
	}
	holder, err := h.Tenants.Payee(caller, at)
	if err != nil {
		return lookedUp{}, rest.Invalid("institution", "must be a tenant of this hub, or one of the rails %v", caller.Rails)
	}
	return h.atTenant(ctx, caller.ID, holder.ID, id, currency)
}

func (h parties) atTenant(ctx context.Context, caller, holder string, id contract.Party, currency string) (lookedUp, error) {
	result, err := h.byFlow(ctx, caller, flows.AccountValidation, map[string]any{
		contract.VarTenant: holder, contract.VarPayee: id, contract.VarAmount: contract.Amount{Currency: currency},
	})
	result.Institution = holder
	return result, err
}

// byFlow runs a lookup on the engine, because another node may be the one that reaches the account system or the scheme.
func (h parties) byFlow(ctx context.Context, tenantID, flow string, variables map[string]any) (lookedUp, error) {
	key := sdk.OnceKey{Tenant: tenantID, API: apiLookup, Key: rand.Text()}
	if _, _, err := h.Engine.CreateOnce(ctx, sdk.Once{OnceKey: key, BodyHash: []byte{1}, ProcessID: flow, Variables: variables}); err != nil {
		return lookedUp{}, err
	}
	view, err := h.Engine.Await(ctx, key, lookupTimeout)
	if err != nil {
		return lookedUp{}, err
	}
	if !view.Ended {
		return lookedUp{}, cancelInstance(ctx, h.Engine, view.Key)
	}
	var results struct{ PayeeLookup, Result lookedUp }
	err = json.Unmarshal(view.Variables, &results)
	return cmp.Or(results.PayeeLookup, results.Result), err
}

func (h parties) onRail(ctx context.Context, tenantID, railID string, party contract.Party) (lookedUp, error) {
	rails, err := h.Rails()
	on := rails.Find(tenantID, railID)
	if err != nil || on == nil {
		return lookedUp{}, err
	}
	name, answer := on.FindParty(ctx, party)
	result := lookedUp{Name: name, Institution: railID}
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
