package server

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// tenantsOf returns the directory of some tenants, with what payhub dev allows them.
func tenantsOf(n *node, configured []tenant.Tenant) (*tenant.Directory, error) {
	list := slices.Clone(configured)
	for i := range list {
		list[i].Callbacks.Private = list[i].Callbacks.Private || n.IsSandbox()
	}
	if n.dev || n.options.mocks != nil {
		pairSamples(list)
	}
	return tenant.New(list...)
}

// pairSamples states the default payees of the two sample tenants of payhub dev and of scenarios, whose customers pay each other.
func pairSamples(list []tenant.Tenant) {
	other := map[string]string{"greenbank": "bluebank", "bluebank": "greenbank"}
	isOwn := func(t tenant.Tenant) bool { return other[t.ID] == "" || t.Scheme == tenant.SchemeMojaloop }
	if len(list) != len(other) || slices.ContainsFunc(list, isOwn) {
		return
	}
	for i, t := range list {
		list[i].DefaultPayee = cmp.Or(t.DefaultPayee, other[t.ID])
	}
}
