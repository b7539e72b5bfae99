package config

import "time"

// FormatISO20022 is the value of mojaloop.format for a scheme that uses ISO 20022 messages.
const FormatISO20022 = "iso20022"

func (m Mojaloop) validateFormat(tenant string, refuse func(key, format string, args ...any)) {
	if m.Format != FormatISO20022 {
		return
	}
	if m.Version != "" && m.Version != "2.0" {
		refuse("hub.tenants", "has a tenant %q with mojaloop.version %s, and ISO 20022 needs 2.0: remove the setting", tenant, m.Version)
	}
	if m.ILP != "" && m.ILP != "v4" {
		refuse("hub.tenants", "has a tenant %q with mojaloop.ilp %s, and ISO 20022 needs v4: remove the setting", tenant, m.ILP)
	}
}

func (m Mojaloop) validateRotation(tenant string, refuse func(key, format string, args ...any)) {
	const maxDays = 3650
	c := m.ConnectionManager
	if c.RotateDays < 0 || c.RotateDays > maxDays {
		refuse("hub.tenants", "has a tenant %q whose mojaloop.connectionManager.rotateDays is not from 0 to %d", tenant, maxDays)
	}
	if c.RotateDays > 0 && (c.URL == "" || m.SignKey == "") {
		refuse("hub.tenants", "has a tenant %q that rotates its key without mojaloop.signKey or mojaloop.connectionManager.url", tenant)
	}
	if c.RotateAt < 0 || c.RotateAt >= 24*time.Hour || c.RotateAt%time.Second != 0 {
		refuse("hub.tenants", "has a tenant %q whose mojaloop.connectionManager.rotateAt is not whole seconds below 24h", tenant)
	}
	if c.Propagation < 0 || c.Propagation > time.Hour {
		refuse("hub.tenants", "has a tenant %q whose mojaloop.connectionManager.propagation is not from 0 to 1h", tenant)
	}
}

func (m Mojaloop) validateProviders(tenant string, refuse func(key, format string, args ...any)) {
	for _, provider := range m.FXProviders {
		if provider.FSPID == "" || len(provider.Currencies) == 1 {
			refuse("hub.tenants", "has a tenant %q with an entry in mojaloop.fxProviders that has no fspId, or only one currency", tenant)
		}
	}
}
