package config

import (
	"slices"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// validateRoleTenants rejects a role that is limited to a tenant which does not exist. A gateway without tenants cannot tell.
func (l *Loaded) validateRoleTenants(refuse func(key, format string, args ...any)) {
	if len(l.Hub.Tenants) == 0 || l.applied {
		return
	}
	for i, binding := range l.Gateway.Security.Roles {
		for _, id := range binding.Tenants {
			if !slices.Contains(l.TenantIDs(), id) {
				refuse("gateway.security.roles", "has the tenant %q in entry %d, which is not in hub.tenants (the nearest is %s)",
					id, i+1, nearest(id, l.TenantIDs()))
			}
		}
	}
}

// TenantIDs lists the tenants in the order of the configuration.
func (c *Config) TenantIDs() []string { return tenant.IDs(c.Hub.Tenants) }
