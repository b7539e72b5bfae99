package backoffice

import (
	"context"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/mask"
)

// Isolate limits the reads of the operations store to the tenants for which the context's request was admitted.
func Isolate(ctx context.Context) context.Context {
	if access, ok := auth.FromContext(ctx); ok {
		if tenants, limited := access.Tenants(access.Action); limited {
			return ops.WithTenants(ctx, tenants)
		}
	}
	return ctx
}

// forTenant limits the reads further to one of the caller's tenants, if one is given.
func forTenant(ctx context.Context, tenant string) (context.Context, error) {
	if tenant == "" {
		return ctx, nil
	}
	return ops.WithTenants(ctx, []string{tenant}), action.CheckTenant(ctx, tenant)
}

// maskers hide what a caller may not see.
type maskers struct{ secrets, personal *mask.Masker }

// masker returns what hides secrets in the response to a request, and personal data too for a viewer.
func (m maskers) masker(ctx context.Context) *mask.Masker {
	// The response to a change of settings shows the administrator's own document, and has no customer's data.
	access, _ := auth.FromContext(ctx)
	if auth.Masked(ctx) && access.Action != auth.Administer {
		return m.personal
	}
	return m.secrets
}
