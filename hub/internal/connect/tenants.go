// Package connect builds the clients of outside systems from the tenants' settings.
package connect

import (
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/platform/failure"
)

// PerTenant opens a client for each tenant and returns their lookup. T is an interface, and open returns nil for a tenant without one.
func PerTenant[T any](tenants []tenant.Tenant, open func(tenant.Tenant) (T, error)) (func(tenant string) (T, bool), error) {
	clients := map[string]T{}
	for _, t := range tenants {
		client, err := open(t)
		if err != nil {
			return nil, TenantFailure(t.ID, err)
		}
		clients[t.ID] = client
	}
	return func(tenant string) (T, bool) { return clients[tenant], any(clients[tenant]) != nil }, nil
}

// TenantFailure names the tenant whose settings have failed a start.
func TenantFailure(id string, err error) error {
	return failure.New("start", "hub.tenants: "+id+": "+err.Error(), "")
}
