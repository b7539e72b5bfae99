package intake

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// ChooseSystems records which of its tenant's account systems has each party, so that no later setting moves an open payment.
func ChooseSystems(tenants *tenant.Directory, t *payment.Terms) {
	payer, _ := tenants.Get(t.Tenant)
	payee, _ := tenants.Get(t.PayeeTenant)
	// A refund and a return have the places of their original.
	namesAccount := t.Kind == payment.KindIncoming || t.Kind == payment.KindAssignment
	if len(t.Legs) == 0 && t.PayerRail == "" {
		t.PayerSystem = cmp.Or(t.PayerSystem, payer.SystemOf(t.Payer))
	}
	if len(t.Legs) == 0 && t.PayeeRail == "" {
		t.PayeeSystem = cmp.Or(t.PayeeSystem, payee.SystemOf(t.Payee))
	}
	t.Legs = slices.Clone(t.Legs)
	for i := range t.Legs {
		switch l := &t.Legs[i]; l.ID {
		case payment.PayerLeg:
			t.PayerSystem = l.System
		case payment.PayeeLeg:
			if namesAccount {
				l.System = cmp.Or(l.System, payee.SystemOfAccount(l.Account))
			}
			t.PayeeSystem = l.System
		}
	}
}
