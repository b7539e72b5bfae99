package backoffice

import (
	"context"
	"errors"
	"net/http"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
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
	return ops.WithTenants(ctx, []string{tenant}), checkTenant(ctx, tenant)
}

// MaskFields names further fields that are masked for viewers.
func MaskFields(fields []string) Option {
	return func(a *API) { a.personal = mask.Personal(true, fields) }
}

// maskers hide what a caller may not see.
type maskers struct{ secrets, personal *mask.Masker }

// masker returns what hides secrets in the response to a request, and personal data too for a viewer.
func (m maskers) masker(ctx context.Context) *mask.Masker {
	if auth.Masked(ctx) {
		return m.personal
	}
	return m.secrets
}

// checkTenant rejects a request for a tenant that the caller may not act for; "" stands for none or several.
func checkTenant(ctx context.Context, tenant string) error {
	if err := auth.CheckTenant(ctx, tenant); err != nil {
		return refuse(http.StatusForbidden, "act on what belongs to one of your tenants", "%v", err)
	}
	return nil
}

// assignTenant notes the tenant that all of an action belongs to, and checks that the caller may act for it.
func (a *API) assignTenant(ctx context.Context, action *contract.OperatorAction) error {
	if _, ok := auth.FromContext(ctx); !ok {
		return nil
	}
	tenant, err := a.tenantOf(ctx, action)
	if err != nil {
		if checkTenant(ctx, "") != nil {
			return err
		}
		tenant = "" // an operator of all tenants can act while the store is down
	}
	action.Tenant = tenant
	return checkTenant(ctx, tenant)
}

// tenantOf returns "" if an action concerns no tenant or several.
func (a *API) tenantOf(ctx context.Context, action *contract.OperatorAction) (tenant string, err error) {
	if action.Attach != nil || action.Kind == contract.ActionMigrate { // its correlation key, or its flow, can be any tenant's
		return "", nil
	}
	targets := action.Targets
	if action.Scope != 0 {
		targets = append([]contract.ActionTarget{{Instance: action.Scope}}, targets...)
	}
	for i, t := range targets {
		owner, err := a.owner(ctx, t)
		if err != nil || owner == "" || i > 0 && owner != tenant {
			return "", err
		}
		tenant = owner
	}
	return tenant, nil
}

func (a *API) owner(ctx context.Context, t contract.ActionTarget) (string, error) {
	switch {
	case t.Tenant != "" || a.store == nil:
		return t.Tenant, nil
	case t.Message != "":
		m, err := a.store.InboundMessage(ctx, t.Message)
		if errors.Is(err, ops.ErrNotFound) {
			return "", nil
		}
		return m.Tenant, err
	case t.Instance != 0:
		return ops.NewFinder(a.store).TenantOf(ctx, t.Instance)
	}
	return "", nil
}
