package config

import "errors"

// findUnsafeTenants adds to Outdated the tenants that lack a line without which they are not safe. These rules are no part of validate,
// because stored settings must never stop a node: its open payments finish, and only that tenant's new ones are refused.
func (l *Loaded) findUnsafeTenants() {
	for i, t := range l.Hub.Tenants {
		if err := errors.Join(l.Outdated[t.ID], l.checkCounterparts(i), l.checkLedger(i)); err != nil {
			l.Outdated[t.ID] = err
		}
	}
}

// CheckUpToDate returns the lines that the tenants among Outdated must change. New settings may have no such tenant.
func (l *Loaded) CheckUpToDate() error { return outdatedError(l.origin[keyTenants], l.Outdated) }
