package operations

import (
	"slices"

	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
)

// search serves GET /api/v1/search?q=…: anything that an operator has in hand.
func (a *API) search(r *request) (any, error) {
	q, err := r.query("q")
	if err != nil {
		return nil, err
	}
	ctx, text := r.Context(), q.Get("q")
	found, err := a.store.Search(ctx, text)
	if err != nil {
		return nil, err
	}
	if !auth.Masked(ctx) { // a hit would reveal a name that the caller may not see
		named, err := ops.NewPaymentRecords(a.store).OfHolder(ctx, text)
		if err != nil {
			return nil, err
		}
		for _, t := range named {
			if !slices.ContainsFunc(found.Transfers, func(o ops.Transfer) bool { return o.InstanceKey == t.InstanceKey }) {
				found.Transfers = append(found.Transfers, t)
			}
		}
	}
	return found, addSuspense(ctx, a.store, found.Transfers)
}
