package config

import (
	"fmt"
	"slices"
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
func (c *Config) TenantIDs() (ids []string) {
	for _, t := range c.Hub.Tenants {
		ids = append(ids, t.ID)
	}
	return ids
}

// DefaultPayeeWarnings describes the tenants whose requests without a payee institution fail, or will fail once a tenant is added. Only
// a pair of local tenants are each other's default payee without the setting.
func (c *Config) DefaultPayeeWarnings() (warnings []string) {
	local := slices.DeleteFunc(slices.Clone(c.Hub.Tenants), func(t Tenant) bool { return t.Scheme == "mojaloop" })
	if len(local) < 2 {
		return nil
	}
	for i, t := range local {
		switch {
		case t.DefaultPayee != "":
		case len(c.Hub.Tenants) == 2:
			warnings = append(warnings, fmt.Sprintf("tenant %q pays %q by default only because they are the only two tenants; "+
				"once a third is added, its payments that name no payee institution get 400", t.ID, local[1-i].ID))
		default:
			warnings = append(warnings, fmt.Sprintf("tenant %q has no defaultPayee, so its payments that name no payee institution get 400", t.ID))
		}
	}
	return warnings
}
