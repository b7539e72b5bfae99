package intake

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment/journal"
)

// startEither starts a payment that a flow of either model can run. The engine decides whether the flow has money tasks, so a new
// version of it counts at once.
func (s *Starter) startEither(ctx context.Context, r Request) (sdk.Instance, bool, error) {
	owner, _ := s.tenants.Get(r.Terms.Owner())
	flow, err := s.flowOf(ctx, owner, r.Once.ProcessID)
	if err != nil {
		return sdk.Instance{}, false, err
	}
	r.Once.ProcessID = flow
	withLegs, possible := r.withLegs(owner)
	if possible && r.Legacy.PayerCurrency != "" {
		withLegs.Terms = withConversion(withLegs.Terms, owner, r.Legacy.PayerCurrency)
		if possible, err = s.convertsWithLegs(ctx); err != nil {
			return sdk.Instance{}, false, err
		}
	}
	if possible {
		instance, created, err := s.withLegs(ctx, withLegs)
		needsLegs := owner.FallbackFlow == "" && hasLegs(r.Once.ProcessID)
		if needsLegs || !errors.Is(err, sdk.ErrNoSteps) {
			return instance, created, explainNoSteps(r.Once.ProcessID, err)
		}
	}
	rules, err := Rules(ctx, s.Client)
	if err != nil {
		return sdk.Instance{}, false, err
	}
	r.Terms.Rules = rules
	if r, err = withNamedDFSP(s, owner, r); err != nil {
		return sdk.Instance{}, false, err
	}
	if err := checkDefaultSystems(s.tenants, r); err != nil {
		return s.repeat(ctx, r.Once, err)
	}
	return s.withoutLegs(ctx, owner, r.Unprepared())
}

// withLegs returns the request for a flow with legs. A GSMA transaction and a collection outside a rail have none, and
// neither has the refund over a scheme of a payment without legs.
func (r Request) withLegs(owner tenant.Tenant) (_ Request, possible bool) {
	if r.Once.API != journal.APITransfer {
		return r, false
	}
	if owner.Scheme != tenant.SchemeMojaloop {
		r.Terms.Legs = r.Legacy.recordedLegs(r.Terms)
		return r, r.Terms.PayeeTenant != ""
	}
	r.Terms.PayeeTenant, r.Terms.PayeeRail = "", tenant.SchemeMojaloop
	paysOut := r.Once.ProcessID != flows.MojaloopTransfer && r.Once.ProcessID != contract.PaymentBetweenAccounts
	return r, paysOut && r.Terms.RefundOf == ""
}

// flowOf replaces a tenant's default flow with that of its payment model.
func (s *Starter) flowOf(ctx context.Context, t tenant.Tenant, flow string) (string, error) {
	isDefault := flow == t.Flow && t.FallbackFlow != ""
	if !isDefault || s.Defaults == nil {
		return flow, nil
	}
	switch legs, err := s.Defaults.HasLegs(ctx, t); {
	case !legs:
		return t.FallbackFlow, err
	case t.Scheme == tenant.SchemeMojaloop:
		return contract.PaymentPayout, nil
	}
	return contract.PaymentBetweenAccounts, nil
}
