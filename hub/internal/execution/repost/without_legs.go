package repost

import (
	"context"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/ops"
)

// findWithoutLegs lists the operations of a flow without legs that the books lack. Its record does not have their requests.
func (f *finder) findWithoutLegs(ctx context.Context, t ops.Transfer) error {
	for _, m := range t.Details.Movements {
		if m.Key == "" || !slices.Contains(f.Tenants, m.Tenant) {
			continue
		}
		if err := f.require(ctx, ams.Reference(m.Key)); err != nil {
			return err
		}
	}
	return nil
}
