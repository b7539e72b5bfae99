package intake

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment/journal"
)

// ErrNoPlace means that only a payment's flow can reach its other side. That holds for a GSMA transaction or a collection outside a rail,
// and for a refund over a scheme that names no transfer to give back.
var ErrNoPlace = errors.New("neither a tenant nor a rail is known to have the other side of the payment")

// place finishes the route of an unplaced request: a tenant on Mojaloop pays every institution over that scheme, and any other pays
// the account at the payee's tenant. It reports whether both sides have a place.
func (r *Request) place(owner tenant.Tenant) bool {
	switch {
	case !r.Unplaced:
		return true
	case r.Once.API != journal.APITransfer:
		return false
	}
	r.Unplaced = false
	if owner.Scheme != tenant.SchemeMojaloop {
		return r.Terms.PayeeTenant != ""
	}
	r.Terms.PayeeTenant, r.Terms.PayeeRail = "", tenant.SchemeMojaloop
	if r.PayerCurrency != "" {
		r.Terms = withConversion(r.Terms, owner, r.PayerCurrency)
	}
	return r.Terms.RefundOf == ""
}

func isBuiltIn(flow string) bool {
	_, found := flows.Find(flow)
	return found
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
	case r.Once.API == journal.APICollection && r.Unplaced:
		return s.RequireBinding(ctx, owner, tenant.PurposeCollection)
	case r.Once.ProcessID == owner.Flow() && (r.Unplaced || waits):
		return s.RequireBinding(ctx, owner, tenant.PurposeTransfer)
	}
	return nil
}
