package intake

import (
	"errors"
	"strings"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// GSMA is what an order of one of Payment Hub EE's GSMA routes has besides.
type GSMA struct {
	// Purpose selects the tenant's flow, whose id may have the other fields as placeholders.
	Purpose, Type, SubType, AMSName string
}

// routeGSMA uses a rail unless the tenant has a flow of its own for the route. The payment keeps the namespace of its route, so a request
// that is repeated after a change of flows is not paid again.
func (s *Service) routeGSMA(o Order, r *Request) error {
	g, purpose := o.Channel.GSMA, tenant.PurposePayout
	if o.Kind == payment.KindCollection {
		purpose = tenant.PurposeRailCollection
	}
	railFlow, _ := o.Tenant.FlowFor(purpose) // it has a default
	if bound, _ := o.Tenant.FlowFor(g.Purpose); len(o.Tenant.Rails) > 0 && (bound == "" || bound == railFlow) {
		r.Once.ProcessID = railFlow
		return routeGSMAOnRail(o, r)
	}
	flow, noFlow := FlowFor(o.Tenant, g.Purpose, "{subType}", g.SubType, "{type}", g.Type, "{amsName}", g.AMSName)
	institution, err := s.payeeInstitution(o)
	// A wallet is at the provider, and no tenant is paid. A tenant's own flow may pay one too, and gets no institution to guess with.
	mayBeWallet := err != nil && o.named() == "" && !partyid.IsGlobal(o.Payee) && !isBuiltIn(flow)
	if strings.HasPrefix(flow, flows.GSMATransfer) || mayBeWallet {
		institution, err = "", nil
	}
	if err != nil {
		return err
	}
	r.Once.ProcessID, r.Once.BodyHash = flow, o.hash(institution)
	r.Terms.PayeeTenant, r.Counterparty, r.Unplaced = institution, institution, true
	return noFlow
}

func routeGSMAOnRail(o Order, r *Request) error {
	route, routed := RailsFor(o.Tenant, o.Via, o.Payee, o.Amount.Currency)
	collects := o.Kind == payment.KindCollection
	switch {
	case collects && o.Tenant.HasRail(o.collectsOn()):
		r.Terms.PayeeTenant, r.Counterparty, r.Terms.PayerRail = o.Tenant.ID, o.Tenant.ID, o.collectsOn()
		return nil
	case !collects && routed:
		r.payOut(route)
		return nil
	}
	if _, unbound := FlowFor(o.Tenant, o.Channel.GSMA.Purpose); unbound != nil {
		return &UnsupportedError{Reason: unbound.Error(), Instead: FieldVia}
	}
	return invalid(Malformed, FieldVia, "must be one of the rails %v", o.Tenant.RailIDs())
}

// explainUnknownScheme blames the caller if the flow that a collection's scheme selects is not deployed.
func explainUnknownScheme(o Order, err error) error {
	_, undeployed := errors.AsType[*hooks.BindingError](err)
	template, _ := o.Tenant.FlowFor(tenant.PurposeCollection)
	byScheme := o.Kind == payment.KindCollection && o.Channel.GSMA == nil && !o.Tenant.HasRail(o.collectsOn())
	if undeployed && byScheme && o.Tenant.Binds(tenant.PurposeCollection) && strings.Contains(template, "{scheme}") {
		return unknownScheme(o.Tenant, err)
	}
	return err
}

func unknownScheme(caller tenant.Tenant, cause error) error {
	return invalid(Malformed, FieldVia, "is none of the rails %v, and %v", caller.RailIDs(), cause)
}
