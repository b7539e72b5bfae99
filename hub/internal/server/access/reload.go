package access

import (
	"fmt"
	"reflect"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/auth/guard"
)

// Roles returns the role bindings that are in force.
func (a *Control) Roles() []config.RoleBinding {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.live.Gateway.Security.Roles
}

// SetRoles replaces the role bindings, and records a change in the audit stream. After an error the previous ones stay in force.
func (a *Control) SetRoles(roles []config.RoleBinding) error {
	before := a.Roles()
	if a.Guard == nil || reflect.DeepEqual(roles, before) {
		return nil
	}
	if err := a.update(func(c *config.Config) { c.Gateway.Security.Roles = roles }); err != nil {
		return fmt.Errorf("gateway.security.%w", err)
	}
	a.Guard.Trail.RecordChange("", "roles changed", guard.Difference(grants(before), grants(roles)))
	return nil
}

// RecordStart records the access settings of the node's file, which may have been edited while the node was down.
func (a *Control) RecordStart() {
	c := a.config
	state := append(grants(a.Roles()),
		fmt.Sprintf("operations.fourEyes is %q", c.Operations.FourEyes),
		fmt.Sprintf("operations.operators is %q", c.Operations.Operators),
		fmt.Sprintf("gateway.security.engine is %q", c.Gateway.Security.Engine),
		fmt.Sprintf("connectors.clients is %q", c.Connectors.Clients))
	a.Guard.Trail.RecordChange("", "roles at start", guard.Difference(nil, state))
}

// grants has a line for each certificate and each group that has a role.
func grants(roles []config.RoleBinding) (lines []string) {
	for _, r := range roles {
		role := r.Role
		if len(r.Tenants) > 0 {
			role += fmt.Sprintf(" for the tenants %q", r.Tenants)
		}
		if len(r.JobTypes) > 0 {
			role += fmt.Sprintf(" for the job types %q", r.JobTypes)
		}
		if len(r.Messages)+len(r.Processes) > 0 {
			role += fmt.Sprintf(" with the messages %q and the processes %q", r.Messages, r.Processes)
		}
		if len(r.MemberOf) > 0 {
			role += fmt.Sprintf(" as a member of %q", r.MemberOf)
		}
		for _, name := range r.Certificates {
			lines = append(lines, "certificate "+name+" is "+role)
		}
		for _, name := range r.Groups {
			lines = append(lines, "group "+name+" is "+role)
		}
	}
	return lines
}

// SetTenants replaces the tenants, and with them their clients.
func (a *Control) SetTenants(tenants []tenant.Tenant) {
	if a.Guard != nil {
		_ = a.update(func(c *config.Config) { c.Hub.Tenants = tenants }) // only roles can be invalid
	}
}

func (a *Control) update(change func(*config.Config)) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	next := a.live
	change(&next)
	p, err := policy(&next)
	if err != nil {
		return err
	}
	a.live = next
	a.Guard.SetPolicy(p)
	return nil
}
