package action

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// assignTenant records the tenant that all of an action belongs to, and checks that the caller may act for it.
func (s *Service) assignTenant(ctx context.Context, d *draft) error {
	if _, authenticated := auth.FromContext(ctx); !authenticated {
		return nil
	}
	tenant, err := s.tenantOf(ctx, d)
	if err != nil {
		if CheckTenant(ctx, "") != nil {
			return err
		}
		tenant = "" // An operator of all tenants can act while the store is down.
	}
	d.Tenant = tenant
	return CheckTenant(ctx, tenant)
}

// tenantOf returns "" if an action concerns no tenant or several.
func (s *Service) tenantOf(ctx context.Context, d *draft) (tenant string, err error) {
	if d.anyTenant {
		return "", nil
	}
	targets := d.Targets
	if d.Scope != 0 {
		targets = append([]contract.ActionTarget{{Instance: d.Scope}}, targets...)
	}
	for i, t := range targets {
		owner, err := s.ownerOf(ctx, t)
		differs := i > 0 && owner != tenant
		if err != nil || owner == "" || differs {
			return "", err
		}
		tenant = owner
	}
	return tenant, nil
}

func (s *Service) ownerOf(ctx context.Context, t contract.ActionTarget) (string, error) {
	switch {
	case t.Tenant != "" || s.Store == nil:
		return t.Tenant, nil
	case t.Message != "":
		m, err := s.Store.InboundMessage(ctx, t.Message)
		if errors.Is(err, ops.ErrNotFound) {
			return "", nil
		}
		return m.Tenant, err
	case t.Instance != 0:
		return ops.NewFinder(s.Store).TenantOf(ctx, t.Instance)
	}
	return "", nil
}
