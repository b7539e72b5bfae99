package demo

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/server/config"
)

const (
	greenbank = "greenbank"
	bluebank  = "bluebank"

	// wallets is the rail that payhub dev gives greenbank.
	wallets = "simrail"
	// suppliers has only the payouts of the demo's statement, so that later payments add no break to it.
	suppliers = "simpay"
	// bank takes submissions. It never responds to that of the payout in doubt, so only an operator can end the doubt.
	bank = "simbank"
)

// adjustable lists the settings that a demo accepts. Any other might lead to a real place.
var adjustable = []string{"engine.data", "grpc.listen", "http.listen", "management.listen", "log.level", "log.format"}

// Defaults returns the demo's settings by key.
func (d *Demo) Defaults() map[string]any {
	rail := func(id, kind string, keys ...any) object {
		return object{"id": id, "kind": kind, "incomingKeys": append(keys, d.railKey)}
	}
	green := object{
		"id":    greenbank,
		"hooks": object{"payer": object{"fees": object{"decision": "demo-tariff"}}},
		// The key "dev" is in the manual.
		"rails": []any{rail(wallets, "simulated", "dev"), rail(suppliers, "simulated"), rail(bank, "simulated-bank")},
	}
	return map[string]any{"engine.data": "./payhub-demo", "log.level": "warn", "hub.tenants": []any{green, bluebank}}
}

// Claim validates a configuration, and marks its data folder as a demo's.
func (d *Demo) Claim(loaded *config.Loaded) error {
	for _, setting := range loaded.Show() {
		isDefault := setting.Origin == "default" || setting.Origin == "default of this command"
		if !isDefault && !slices.Contains(adjustable, setting.Key) {
			return fmt.Errorf("%s is set (%s), but the demo accepts only %s", setting.Key, setting.Origin, strings.Join(adjustable, ", "))
		}
	}
	d.folder = loaded.Engine.Data
	return claimFolder(d.folder)
}
