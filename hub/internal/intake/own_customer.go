package intake

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// bypassScheme turns a Mojaloop tenant's payment to its own customer into a transfer between accounts, because a switch rejects that
// by default. A tenant's own flow may have checks, so its payments stay as they are.
func (s *Starter) bypassScheme(ctx context.Context, r *Request) error {
	owner, _ := s.tenants.Get(r.Terms.Owner())
	if s.OwnCustomer == nil || owner.Scheme != tenant.SchemeMojaloop || !r.isPlainTransfer() {
		return nil
	}
	if flow, err := s.flowOf(ctx, owner, r.Once.ProcessID); flow != contract.PaymentPayout {
		return err
	}
	if rules, err := Rules(ctx, s.Client); rules == payment.FirstRules {
		return err
	}
	payee := r.Terms.Payee
	payee.FSP = cmp.Or(payee.FSP, r.Terms.PayeeTenant, r.Counterparty)
	if own, err := s.OwnCustomer(ctx, owner.ID, payee, r.Terms.Amount.Currency); !own {
		return err
	}
	r.Once.ProcessID, r.Legacy = contract.PaymentBetweenAccounts, nil
	r.Terms.PayeeTenant, r.Terms.PayeeRail = owner.ID, ""
	r.Terms.Route, r.Terms.Reroute = nil, false
	return nil
}

// isPlainTransfer is false if another rail, a decision, a conversion, a request to pay or an earlier payment has chosen the way.
func (r Request) isPlainTransfer() bool {
	t := r.Terms
	routed := t.RoutedBy != "" || cmp.Or(t.PayeeRail, tenant.SchemeMojaloop) != tenant.SchemeMojaloop
	converts := r.Legacy != nil && r.Legacy.PayerCurrency != ""
	follows := t.Kind != "" || t.RefundOf != "" || len(t.Legs) > 0
	return t.PayerRail == "" && !routed && !converts && !follows
}
