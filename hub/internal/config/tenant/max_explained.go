package tenant

import (
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
)

// MaxExplained has the largest amounts that the types of a statement's rows explain.
type MaxExplained struct {
	// Charge maps currencies to the limit for charges and fees, e.g. USD: "50.00".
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

func (m MaxExplained) validate(setting string, reject rejecter) {
	all := m.ByKind()
	for _, kind := range slices.Sorted(maps.Keys(all)) {
		for _, currency := range slices.Sorted(maps.Keys(all[kind])) {
			limit, err := money.ParseSigned(all[kind][currency], currency)
			if err != nil || limit.Minor < 0 {
				reject("reconciliation.%s.%s has %s: %q: "+
					`must be a currency and an amount, such as USD: "50.00"`, setting, kind, currency, all[kind][currency])
			}
		}
	}
}
