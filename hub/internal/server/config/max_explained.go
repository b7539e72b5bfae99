package config

import (
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
)

// MaxExplained has the largest amount of one row. If any is set, a type or a currency that is not listed explains nothing.
type MaxExplained struct {
	// Charge maps currencies to the largest charge or fee that needs no booking, e.g. USD: "50.00". If any of the three is set, others are 0.
	Charge map[string]string `koanf:"charge"`
	// Interest is the same for interest.
	Interest map[string]string `koanf:"interest"`
	// Sweep is the same for a transfer between the tenant's own accounts.
	Sweep map[string]string `koanf:"sweep"`
}

// ByKind returns the limits that are set, by the names of their settings.
func (m MaxExplained) ByKind() map[string]map[string]string {
	all := map[string]map[string]string{"charge": m.Charge, "interest": m.Interest, "sweep": m.Sweep}
	maps.DeleteFunc(all, func(_ string, limits map[string]string) bool { return len(limits) == 0 })
	return all
}

func (m MaxExplained) validate(tenant string, refuse func(key, format string, args ...any)) {
	all := m.ByKind()
	for _, kind := range slices.Sorted(maps.Keys(all)) {
		for _, currency := range slices.Sorted(maps.Keys(all[kind])) {
			limit, err := money.ParseSigned(all[kind][currency], currency)
			if err != nil || limit.Minor < 0 {
				refuse("hub.tenants", "has a tenant %q whose reconciliation.maxExplained.%s has %s: %q: "+
					`must be a currency and an amount, such as USD: "50.00"`, tenant, kind, currency, all[kind][currency])
			}
		}
	}
}
