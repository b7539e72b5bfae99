package sandbox

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// PairSamples states the default payees of the two sample tenants of payhub dev and of scenarios, whose customers pay each other.
func PairSamples(list []tenant.Tenant) {
	other := map[string]string{"greenbank": "bluebank", "bluebank": "greenbank"}
	isOwn := func(t tenant.Tenant) bool { return other[t.ID] == "" || t.Scheme == tenant.SchemeMojaloop }
	if len(list) != len(other) || slices.ContainsFunc(list, isOwn) {
		return
	}
	for i, t := range list {
		list[i].DefaultPayee = cmp.Or(t.DefaultPayee, other[t.ID])
	}
}
