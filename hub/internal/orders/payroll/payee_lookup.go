package payroll

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/lookup"
	"github.com/payhub/payhub/hub/internal/rules/payers"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	// lookupLane is that of the payments' own lookups, so that both together keep to the place's slots.
	lookupLane = "lookup"
	// A lookup that meets a limit steps back for throttlePause, which leaves turns to payments. It does so maxThrottles times.
	throttlePause = 500 * time.Millisecond
	maxThrottles  = 60
)

// Places are where payees are looked up.
type Places struct {
	Tenants *tenant.Directory
	Rails   places.Set
	Gate    func(payment.Place) *gate.Gate
	// System returns nil for an account system that only another node reaches.
	System func(tenant string) (ams.System, error)
	// AtScheme looks a party up over a tenant's Mojaloop scheme.
	AtScheme func(ctx context.Context, tenant string, party contract.Party) (lookup.Result, error)
}

// response is that of a place to a lookup. The holder has what the place reports of it.
type response struct {
	holder payers.Binding
	rail.Result
}

// withheld is the response of a place that cannot be called now.
var withheld = response{Result: rail.Result{State: rail.NotSent}}

// payeePlace is where the payee of one row is looked up.
type payeePlace struct {
	payment.Place
	find func(context.Context) response
}

func (s PayeeSearch) placeOf(owner tenant.Tenant, row contract.BatchRow) payeePlace {
	if on := s.Places.Rails.Find(owner.ID, row.PayeeTenant); on != nil {
		return payeePlace{on.Place, func(ctx context.Context) response { return findOnRail(ctx, on, row) }}
	}
	if owner.Scheme == tenant.SchemeMojaloop && (row.PayeeTenant != owner.ID || !namesDFSP(owner, row)) {
		at := payment.Place{Tenant: owner.ID, Rail: tenant.SchemeMojaloop}
		return payeePlace{at, func(ctx context.Context) response { return s.findAtScheme(ctx, owner, row) }}
	}
	holder, known := s.Places.Tenants.Get(row.PayeeTenant)
	if !known { // The settings have lost the row's rail or tenant.
		return payeePlace{payment.Place{Tenant: row.PayeeTenant}, func(context.Context) response { return withheld }}
	}
	at := payment.Place{Tenant: holder.ID, System: holder.SystemOf(row.Payee)}
	return payeePlace{at, func(ctx context.Context) response { return s.findAtSystem(ctx, owner.ID, row) }}
}

func findOnRail(ctx context.Context, on *places.Configured, row contract.BatchRow) response {
	if on.Paused(ctx) { // It may have a credential that further calls would lock.
		return withheld
	}
	name, result := on.FindParty(rail.WithBankCode(ctx, row.BankCode), row.Payee)
	if result.Halted {
		return withheld
	}
	return response{payers.Binding{Name: name}, result}
}

// namesDFSP reports whether the row of a Mojaloop tenant has its institution from the file, and not from a route or a default.
func namesDFSP(owner tenant.Tenant, row contract.BatchRow) bool {
	return row.PayeeTenant != tenant.SchemeMojaloop && (row.PayeeTenant != owner.DefaultPayee || row.NamesDefault)
}

func (s PayeeSearch) findAtScheme(ctx context.Context, owner tenant.Tenant, row contract.BatchRow) response {
	party := row.Payee
	if namesDFSP(owner, row) {
		party.FSP = row.PayeeTenant
	}
	return responseOfFlow(s.Places.AtScheme(ctx, owner.ID, party))
}

func (s PayeeSearch) findAtSystem(ctx context.Context, caller string, row contract.BatchRow) response {
	system, err := s.Places.System(row.PayeeTenant)
	if err != nil || system == nil {
		return responseOfFlow(lookup.AtTenant(ctx, s.Engine, caller, row.PayeeTenant, row.Payee, row.Amount.Currency))
	}
	outcome := amscall.FindParty(ctx, system, row.Payee)
	if rejection, rejected := outcome.Rejection(); rejected {
		return response{Result: rail.Result{State: rail.Rejected, Code: contract.Code(rejection.Code)}}
	}
	party, found := outcome.Value()
	if !found {
		return response{Result: rail.Result{Busy: sdk.IsBusy(outcome.Err()) && !errors.Is(outcome.Err(), limit.ErrOpen)}}
	}
	holder := payers.Binding{Account: string(party.Account), Name: party.Name}
	if unusable := amscall.Unusable(party, money.Currency(row.Amount.Currency)); unusable != nil {
		return response{holder, rail.Result{State: rail.Rejected, Code: contract.Code(unusable.Code)}}
	}
	return response{holder, rail.Result{State: rail.Done}}
}

func responseOfFlow(found lookup.Result, err error) response {
	switch holder := (payers.Binding{Account: found.Account, Name: found.Name}); {
	case err == nil && found.Outcome == contract.Done:
		return response{holder, rail.Result{State: rail.Done}}
	case err == nil && found.IsRejected():
		return response{holder, rail.Result{State: rail.Rejected, Code: found.Code}}
	}
	return response{}
}

// lookUp calls a place within its limits. It returns false if the place has not taken the call.
func (s PayeeSearch) lookUp(ctx context.Context, at payeePlace, row int) (_ finding, called bool) {
	for range maxThrottles {
		got := s.call(ctx, at)
		found := finding{Row: row, Holder: fmt.Sprintf("%.100s", intake.OneLine(got.holder.Name)), binding: got.holder}
		switch {
		case got.State == rail.Done:
			return found, true
		case got.State == rail.Rejected:
			found.Code = fmt.Sprintf("%.64s", cmp.Or(got.Code, contract.CodePartyNotFound))
			return found, true
		case got == withheld, ctx.Err() != nil:
			return finding{}, false
		case !got.Busy:
			return finding{Row: row, Failed: true}, true
		}
		retry.Sleep(ctx, throttlePause)
	}
	return finding{}, false
}

// call reports no failure to the gate, because a draft must not take a place down for payments.
func (s PayeeSearch) call(ctx context.Context, at payeePlace) response {
	g := s.Places.Gate(at.Place)
	if g.Down() || ctx.Err() != nil {
		return withheld
	}
	slot, wait := g.Enter(ctx, gate.Call{Lane: lookupLane, Effect: gate.Read, OnRail: at.OnRail(), Accepted: s.Now(), Yields: true})
	if wait != nil {
		return response{Result: rail.Result{State: rail.NotSent, Busy: wait.Queued}}
	}
	defer slot.Cancel()
	// A job's context would take its first requests past the rate limit.
	request, cancel := context.WithTimeout(context.Background(), 2*lookup.Timeout)
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	return at.find(request)
}
