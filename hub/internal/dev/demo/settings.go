package demo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config"
)

const (
	greenbank = "greenbank"
	bluebank  = "bluebank"

	// manualRail is the rail that payhub dev gives greenbank. The demo leaves it to the visitor.
	manualRail = "simrail"
	// The names of the demo's own rails are invented.
	wallets = "nuru-wallet"
	// suppliers has only the payouts of the demo's statement, so that later payments add no break to it.
	suppliers = "soko-pay"
	// bank takes submissions. It never responds to that of the payout in doubt, so only an operator can end the doubt.
	bank = "kilima-bank"
)

// adjustable lists the settings that a demo accepts. Any other might lead to a real place.
var adjustable = []string{"engine.data", "grpc.listen", "http.listen", "management.listen", "log.level", "log.format"}

// Defaults returns the demo's settings by key.
func (d *Demo) Defaults() map[string]any {
	d.tenant = object{
		"id":    greenbank,
		"hooks": object{"payer": object{"fees": object{"decision": "demo-tariff"}}},
		"rails": []any{
			d.rail(wallets, "simulated"), d.rail(suppliers, "simulated"), d.rail(bank, "simulated-bank"),
			d.rail(manualRail, "simulated", "dev"), // The key is in the manual.
		},
	}
	return map[string]any{"engine.data": "./payhub-demo", "log.level": "warn", "hub.tenants": []any{d.tenant, bluebank}}
}

func (d *Demo) rail(id, kind string, keys ...any) object {
	return object{"id": id, "kind": kind, "incomingKeys": append(keys, d.railKey)}
}

// Float returns the balance that one of the demo's rails reports. It never changes.
func (*Demo) Float(rail string) money.Amount {
	cents := map[string]int64{wallets: 1_284_050, suppliers: 596_320, bank: 3_875_900}
	return money.Amount{Minor: cmp.Or(cents[rail], 1_000_000), Currency: "USD"}
}

// Claim validates a configuration, and marks its data folder as a demo's. It may add to the defaults, so load them again.
func (d *Demo) Claim(loaded *config.Loaded) error {
	for _, setting := range loaded.Show() {
		isDefault := setting.Origin == "default" || setting.Origin == "default of this command"
		if !isDefault && !slices.Contains(adjustable, setting.Key) {
			return fmt.Errorf("%s is set (%s), but the demo accepts only %s", setting.Key, setting.Origin, strings.Join(adjustable, ", "))
		}
	}
	d.folder = loaded.Engine.Data
	if err := claimFolder(d.folder); err != nil {
		return err
	}
	left, err := readWork(d.folder)
	if left != nil && left.Version == 0 { // An earlier release has filled the hub, and its work waits at rails with other names.
		d.tenant["rails"] = append(d.tenant["rails"].([]any), d.rail("simpay", "simulated"), d.rail("simbank", "simulated-bank"))
	}
	return err
}
