package executor

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// FurtherSystems are the account systems that tenants have beside their default one. The zero value has none.
type FurtherSystems struct {
	At       func(place payment.Place) (ams.System, bool)
	ByTenant map[string]SystemChooser
}

// SystemChooser says which of a tenant's further systems has an account or a party; "" is the default one.
type SystemChooser interface {
	SystemOfAccount(account string) string
	SystemOf(party contract.Party) string
}

// systemOf returns the id of the further system that has a leg's account or party; "" for the default one.
func (f FurtherSystems) systemOf(l payment.Leg) string {
	t := f.ByTenant[l.Tenant]
	switch {
	case t == nil:
		return ""
	case l.Account != "":
		return t.SystemOfAccount(l.Account)
	}
	return t.SystemOf(l.Party)
}

// paysCustomer reports whether a leg is the payee's or a split.
func paysCustomer(l *payment.Leg) bool {
	return l.ID == payment.PayeeLeg || l.Role == payment.RoleSplit
}

// placeSplits chooses the systems of new splits in the delivery's own copy of the payment, and returns them for the lookup's report.
// From that report on, no setting moves them.
func (d *delivery) placeSplits() map[string]string {
	systems := map[string]string{}
	for i := range d.payment.Legs {
		l := &d.payment.Legs[i]
		if !l.Unplaced {
			continue
		}
		if l.System = d.Further.systemOf(*l); l.System != "" {
			systems[l.ID] = l.System
		}
	}
	return systems
}

// auditOtherPayees ends an audit, unless the payee's credit may be at an account that the legs do not give it now.
func (d *delivery) auditOtherPayees(ctx context.Context, report payment.Report) Verdict {
	p := d.payment
	isNewMoney := p.Terms.Received != "" && !mayRepeatLostPayment(p)
	if !payment.MayHavePaidOtherPayee(p) || isNewMoney {
		return endAudit(ctx, d, report)
	}
	if len(p.Lookups.OtherPayees) == 0 {
		return awaitRecovery(d, payment.BlockedByOtherPayee+". Its flow has run no split task since")
	}
	for _, other := range p.Lookups.OtherPayees {
		mayReplace := other.Tenant == p.Leg(payment.PayeeLeg).Tenant
		if mayReplace && !d.neverCredited(ctx, other) {
			return awaitRecovery(d, payment.BlockedByOtherPayee)
		}
	}
	return endAudit(ctx, d, report)
}

// neverCredited reports whether an account system proves that another party has not got the payee's credit.
func (d *delivery) neverCredited(ctx context.Context, other payment.OtherPayee) bool {
	payee := d.payment.Leg(payment.PayeeLeg)
	own := *payee
	defer func() { *payee = own }()
	payee.Place, payee.Party, payee.Account = other.Place, other.Party, other.Account // A place describes an operation by its leg.
	if other.Unplaced {
		payee.System = d.Further.systemOf(*payee)
	}
	at := d.placeAt(payee.Place)
	found := at.lookUp(ctx, payee)
	switch {
	case found.State != rail.Done && found.State != rail.Rejected:
		return false
	case found.Account == "":
		return true
	case at.creditOnly():
		return false
	}
	payee.Account, payee.Route = found.Account, found.Route
	state := at.query(ctx, payment.PayeeCredit(d.payment)).State
	return state == rail.None || state == rail.Rejected
}
