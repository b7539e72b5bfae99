package receipts

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/archive"
	"github.com/payhub/payhub/internal/payment"
)

// Recorded returns the payment that the operations store has for the receipt: its own incoming payment, or else a collection or a
// return that has credited it. The store outlives the engine's retention, and has the payments that made no claim. The result is nil
// if there is none.
func (r Receipt) Recorded(ctx context.Context, store *archive.Archive) (found *payment.Payment, err error) {
	can, err := r.On.Capabilities(ctx)
	if err != nil || can.Issuer == "" {
		return nil, err
	}
	key, err := r.Key(ctx)
	if err != nil {
		return nil, err
	}
	named, err := store.Named(ctx, r.Reference)
	for _, p := range named {
		switch {
		case p.Terms.Owner() != key.Tenant:
		case p.Terms.TransactionID == key.Key:
			return p, nil
		case r.wasCreditedBy(p, can.Issuer):
			found = p
		}
	}
	return found, err
}

// wasCreditedBy reports whether the rail itself has given a COMMITTED payment this receipt and amount.
func (r Receipt) wasCreditedBy(p *payment.Payment, issuer string) bool {
	o := p.Collection()
	if o == nil || o.ByOperator || o.ProviderReference != r.Reference {
		return false
	}
	if p.Status().State != contract.Committed || p.Leg(payment.PayerLeg).Amount != r.Amount {
		return false
	}
	sameIssuer := slices.ContainsFunc(p.Claims, func(c payment.Claim) bool { return c.Issuer == issuer })
	return sameIssuer || p.PlaceOf(o) == r.On.Place
}
