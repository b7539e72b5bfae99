package ops

import (
	"context"
	"maps"
	"slices"
)

// GrantsOf returns the name of the grant that has paid each of a tenant's payments, or that a correction among them draws on. Any other
// payment is left out.
func (s *Store) GrantsOf(ctx context.Context, tenant string, ids []string) (map[string]string, error) {
	grants := map[string]string{}
	corrections := map[string]string{} // the id of each one's original
	note := func(r *PaymentRecord) error {
		switch {
		case r.Payment.Terms.Owner() != tenant:
		case r.Details.Grant != "":
			grants[r.TransactionID] = r.Details.Grant
		case r.Payment.Terms.PassesOn():
			corrections[r.TransactionID] = r.Payment.Terms.RefundOf
		}
		return nil
	}
	records := NewPaymentRecords(s)
	if err := records.Named(ctx, ids, note); err != nil {
		return nil, err
	}
	if err := records.Named(ctx, slices.Collect(maps.Values(corrections)), note); err != nil {
		return nil, err
	}
	for id, original := range corrections {
		if name := grants[original]; name != "" {
			grants[id] = name
		}
	}
	return grants, nil
}
