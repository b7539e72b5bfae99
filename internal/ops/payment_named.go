package ops

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// maxNamed bounds a search by reference. A text that more payments share is a party or an amount.
const maxNamed = 200

// PaymentsNamed returns the payments that are found by a reference, and whose journals the store has. It returns none if the text is too
// common to be a reference.
func (s *Store) PaymentsNamed(ctx context.Context, reference string) (payments []*payment.Payment, err error) {
	const condition = "instance_key IN (SELECT instance_key FROM payment_names WHERE name = ? LIMIT ?)"
	named, err := s.transfersWhere(ctx, condition, []any{storable(reference), maxNamed})
	if err != nil || len(named) == maxNamed {
		return nil, err
	}
	for _, t := range named {
		if t.HasJournal() {
			payments = append(payments, t.Payment)
		}
	}
	return payments, nil
}

// shortReferences are the second names of the operations that a payment, which may be nil, has sent to rails.
func shortReferences(p *payment.Payment) (references []string) {
	if p == nil || p.Terms.Received != "" {
		return nil
	}
	for _, o := range p.Admitted() {
		if o.Kind == payment.Payout || o.Kind == payment.Collect {
			references = append(references, rail.ShortReference(o.Reference))
		}
	}
	return references
}
