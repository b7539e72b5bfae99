package v1

import (
	"context"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// byOutsideID finds a payment by a reference on the statement of a rail or an account system. Two providers may use the same
// reference, and that finds neither payment.
func (f finder) byOutsideID(ctx context.Context, viewer public.Viewer, id string) (found, error) {
	if f.Store == nil {
		return found{}, sdk.ErrNotFound
	}
	transactionID, _, _ := strings.Cut(id, ":") // the store indexes the hub's own references by their first part
	var matches []string
	for _, name := range slices.Compact([]string{id, transactionID}) {
		named, err := f.Store.PaymentsNamed(ctx, name)
		if err != nil {
			return found{}, err
		}
		for _, p := range named {
			if viewer.Sees(p) && hasReference(p, id) {
				matches = append(matches, p.Terms.TransactionID)
			}
		}
	}
	if len(slices.Compact(matches)) != 1 {
		return found{}, sdk.ErrNotFound
	}
	return f.recorded(ctx, viewer, matches[0])
}

func hasReference(p *payment.Payment, id string) bool {
	return slices.ContainsFunc(p.Operations, func(o *payment.Operation) bool {
		return slices.Contains([]string{o.Reference, rail.ShortReference(o.Reference), o.ProviderReference}, id)
	})
}
