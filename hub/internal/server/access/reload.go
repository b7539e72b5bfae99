package access

import (
	"fmt"
	"reflect"

	"github.com/payhub/payhub/hub/internal/server/config"
)

// Roles returns the role bindings that are in force.
func (a *Control) Roles() []config.RoleBinding {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.live.Gateway.Security.Roles
}

// SetRoles replaces the role bindings, and records a change in the audit stream. After an error the previous ones stay in force.
func (a *Control) SetRoles(roles []config.RoleBinding) error {
	if a.Guard == nil || reflect.DeepEqual(roles, a.Roles()) {
		return nil
	}
	if err := a.update(func(c *config.Config) { c.Gateway.Security.Roles = roles }); err != nil {
		return fmt.Errorf("gateway.security.%w", err)
	}
	a.Guard.Trail.RecordSetting("roles changed", fmt.Sprintf("%+v", roles))
	return nil
}

// SetTenants replaces the tenants, and with them their clients.
func (a *Control) SetTenants(tenants []config.Tenant) {
	if a.Guard != nil {
		_ = a.update(func(c *config.Config) { c.Hub.Tenants = tenants }) // only roles can be invalid
	}
}

func (a *Control) update(change func(*config.Config)) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	next := a.live
	change(&next)
	p, err := policy(&next, a.Dev)
	if err != nil {
		return err
	}
	if old := a.Guard.Policy(); old.Strict { // removing the last role must not admit every certificate
		p.Strict, p.EngineFourEyes = true, old.EngineFourEyes
	}
	a.live = next
	a.Guard.SetPolicy(p)
	return nil
}
