package receipts

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/internal/payment"
)

// Record is what the operations store has for a receipt. The store outlives the engine's retention, and has the payments that made no
// claim.
type Record struct {
	// Credit is the receipt's own incoming payment, or else a collection or a return that has credited it. It is nil if there is none.
	Credit *payment.Payment
	// MentionedBy is the id of a payment that has credited the same amount under another receipt, and mentions this one.
	MentionedBy string
}

// Recorded reads the receipt's record.
func (r Receipt) Recorded(ctx context.Context, store *archive.Archive) (found Record, err error) {
	can, err := r.On.Capabilities(ctx)
	if err != nil || can.Issuer == "" {
		return found, err
	}
	key, err := r.Key(ctx)
	if err != nil {
		return found, err
	}
	named, err := store.Named(ctx, r.Reference)
	for _, p := range named {
		switch {
		case p.Terms.Owner() != key.Tenant:
		case p.Terms.TransactionID == key.Key:
			return Record{Credit: p}, nil
		case !r.hasAmount(p, can.Issuer):
		case r.isReceiptOf(p.Collection()):
			found.Credit = p
		case slices.Contains(p.Terms.Evidence.Mentions, r.Reference):
			found.MentionedBy = p.Terms.TransactionID
		}
	}
	return found, err
}

// isReceiptOf reports whether the rail itself has given a collection this receipt.
func (r Receipt) isReceiptOf(o *payment.Operation) bool {
	return !o.ByOperator && o.ProviderReference == r.Reference
}

// hasAmount reports whether a COMMITTED payment has got this amount from the same provider.
func (r Receipt) hasAmount(p *payment.Payment, issuer string) bool {
	o := p.Collection()
	if o == nil || p.Status().State != contract.Committed || p.Leg(payment.PayerLeg).Amount != r.Amount {
		return false
	}
	sameIssuer := slices.ContainsFunc(p.Claims, func(c payment.Claim) bool { return c.Issuer == issuer })
	return sameIssuer || p.PlaceOf(o) == r.On.Place
}
