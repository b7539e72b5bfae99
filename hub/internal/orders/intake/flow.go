package intake

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment/journal"
)

// startEither starts a payment that a flow with or without legs can run. The engine decides whether the flow has money tasks, so a new
// version of it counts at once.
func (s *Starter) startEither(ctx context.Context, r Request) (sdk.Instance, bool, error) {
	owner, _ := s.tenants.Get(r.Terms.Owner())
	withLegs, possible := r.withLegs(owner)
	if possible {
		if r.Observed.PayerCurrency != "" {
			withLegs.Terms = withConversion(withLegs.Terms, owner, r.Observed.PayerCurrency)
		}
		instance, created, err := s.withLegs(ctx, withLegs)
		if hasLegs(r.Once.ProcessID) || !errors.Is(err, sdk.ErrNoSteps) {
			return instance, created, explainNoSteps(r.Once.ProcessID, err)
		}
	}
	if r.Observed.PayerCurrency != "" && r.Terms.Entrance == contract.EntranceAPI { // Its callers see a quote only from legs.
		reason := fmt.Sprintf("the flow %q has no money tasks, so it can convert currencies only through /channel", r.Once.ProcessID)
		return s.repeat(ctx, r.Once, &UnsupportedError{Reason: reason})
	}
	// The original has no legs to reverse, so its refund runs the flow that is stored beside it.
	if r.Terms.RefundOf != "" && r.Once.ProcessID == contract.PaymentPayout {
		r.Once.ProcessID, r.Once.Version = flows.MojaloopTransfer, 0
	}
	r, err := withNamedDFSP(s, owner, r)
	if err != nil {
		return sdk.Instance{}, false, err
	}
	if err := checkDefaultSystems(s.tenants, r); err != nil {
		return s.repeat(ctx, r.Once, err)
	}
	r.Observed = r.Observed.withDeclarations(owner)
	return s.withoutLegs(ctx, owner, r.Unprepared())
}

// withLegs returns the request for a flow with legs. A GSMA transaction and a collection outside a rail have none, and
// neither has the refund over a scheme of a payment without legs.
func (r Request) withLegs(owner tenant.Tenant) (_ Request, possible bool) {
	if r.Once.API != journal.APITransfer {
		return r, false
	}
	if owner.Scheme != tenant.SchemeMojaloop {
		r.Terms.Legs = r.Observed.recordedLegs(r.Terms)
		return r, r.Terms.PayeeTenant != ""
	}
	r.Terms.PayeeTenant, r.Terms.PayeeRail = "", tenant.SchemeMojaloop
	paysOut := r.Once.ProcessID != flows.MojaloopTransfer && r.Once.ProcessID != contract.PaymentBetweenAccounts
	return r, paysOut && r.Terms.RefundOf == ""
}

// checkBinding applies [Starter.RequireBinding] to the payments whose flow the tenant chooses.
func (s *Starter) checkBinding(ctx context.Context, r Request) error {
	owner, _ := s.tenants.Get(r.Terms.Owner())
	waits := r.Terms.ExecuteAt != 0 || r.Terms.ConfirmMillis != 0
	switch {
	case s.RequireBinding == nil:
		return nil
	case r.Once.API == contract.APISchemeTransfers:
		return s.RequireBinding(ctx, owner, tenant.PurposeIncomingTransfer)
	case r.Once.API == journal.APIGSMATransfer:
		return s.RequireBinding(ctx, owner, tenant.PurposeGSMATransfer)
	case r.Once.API == journal.APICollection && r.Observed != nil:
		return s.RequireBinding(ctx, owner, tenant.PurposeCollection)
	case r.Once.ProcessID == owner.Flow() && (r.Observed != nil || waits):
		return s.RequireBinding(ctx, owner, tenant.PurposeTransfer)
	}
	return nil
}
