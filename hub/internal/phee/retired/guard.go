// Package retired protects the tenants that relied on one of payhub's retired flows, which have no legs, and advises sites on the flows
// without legs that they still have.
package retired

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/phee"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
)

// Guard rejects the new payments of a tenant that relies on a retired flow, until it binds a flow.
type Guard struct {
	// Watch is nil for an engine that no earlier release can have used.
	Watch   *Watch
	Tenants *tenant.Directory
	// ChoseLegs is that of [FormerDefault]. ServesJobs is true if the node calls the account systems itself.
	ChoseLegs, ServesJobs bool
}

// RequireBinding implements intake.Starter.RequireBinding.
func (g Guard) RequireBinding(ctx context.Context, t tenant.Tenant, purpose string) (err error) {
	d := FormerDefault{Tenant: t.ID, Scheme: t.Scheme, Purpose: purpose, ChoseLegs: g.ChoseLegs}
	d.Flow, d.Instead = formerDefault(t, purpose)
	switch flow, _ := t.FlowFor(purpose); {
	case t.Binds(purpose), d.Flow == "":
	case flow == d.Flow:
		err = &UnboundError{FormerDefault: d, Cause: "its settings need " + d.Flow + ", which is no longer built in"}
	case purpose != tenant.PurposeCollection && g.Watch != nil:
		d.ByRoles = !g.ServesJobs && (t.Scheme == tenant.SchemeMojaloop || g.hasUnservedTenant())
		err = g.Watch.Check(ctx, d)
	}
	if unbound, is := errors.AsType[*UnboundError](err); is {
		return &hooks.BindingError{Reason: unbound.Error()}
	}
	return err
}

// hasUnservedTenant reports whether a tenant names no account system, so that workers outside the hub may serve its jobs.
func (g Guard) hasUnservedTenant() bool {
	all := g.Tenants.All()
	for i := range all {
		if system := &all[i].AccountSystem; system.Kind == "" && system.URL == "" {
			return true
		}
	}
	return false
}

// Refresh reads what is deployed. After a deployment it checks every tenant, which stores the exemptions of those that are idle too.
func (g Guard) Refresh(ctx context.Context) error {
	hasChanged, err := g.Watch.Refresh(ctx)
	if !hasChanged {
		return err
	}
	for _, t := range g.Tenants.All() {
		for _, purpose := range tenant.Purposes() {
			_ = g.RequireBinding(ctx, t, purpose) // The tenant's payments and the health report have the result.
		}
	}
	return nil
}

// formerDefault returns the retired flow of a tenant's purpose, and how to pay with legs instead. Both are empty if there was none.
func formerDefault(t tenant.Tenant, purpose string) (retired, instead string) {
	bind := func(flow string) string { return "bind " + flow + " there" }
	switch {
	case purpose == tenant.PurposeTransfer && t.Scheme == tenant.SchemeMojaloop:
		return flows.MojaloopTransfer, bind(contract.PaymentPayout)
	case purpose == tenant.PurposeTransfer:
		return flows.LocalTransfer, bind(contract.PaymentBetweenAccounts)
	case purpose == tenant.PurposeIncomingTransfer && t.Scheme == tenant.SchemeMojaloop && !t.UsesPheeFlows():
		return flows.MojaloopIncomingTransfer, bind(contract.PaymentCollection)
	case purpose == tenant.PurposeGSMATransfer:
		return flows.GSMATransfer, "add a rail of the kind gsma, and " + bind(contract.PaymentPayout)
	case purpose == tenant.PurposeCollection:
		return phee.MobileCollections, "replace the key mpesa with a rail of that kind"
	}
	return "", ""
}
