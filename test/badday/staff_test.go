//go:build slow

package badday

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// Staff change the settings while payments run. No trouble is declared, so every payment counts as a bystander.
var staffCases = []dayCase{
	{name: "add-rail-and-tenant", play: func(d *Day, _ *devHub) {
		all := settingsOf(d)
		applySettings(d, regexp.MustCompile(`(?m)^  rails: \[{id: bank.*\n`).ReplaceAllString(all, ""))
		for _, w := range []way{toMPESA, toMojaloop, {prompt, mtn, Amber}, {transfer, Cobalt, Amber}} {
			d.stream(w, 8, 4*second, 12*second)
		}
		d.at(8*second, func() { applySettings(d, all) })
		d.at(12*second, func() { applySettings(d, all+"- id: onyx\n") })
		d.stream(toBank, 3, 11*second, 3*second)
	}, leastCommitted: 100},
	{name: "change-route-and-fee", play: func(d *Day, _ *devHub) {
		change := strings.NewReplacer("rails: [mpesa, mtn]", "rails: [mtn, mpesa]", "fees: {decision: tariff}, ", "")
		byRoute := way{payout, Amber, routed}
		before, after := d.plan(byRoute), d.plan(byRoute)
		after.free = true
		d.latency(mpesa, "4s", "4s")
		d.send(0, before)
		time.Sleep(second)
		applySettings(d, change.Replace(settingsOf(d)))
		d.send(5*second, after)
		d.t.Cleanup(func() {
			for p, want := range map[*payment]string{before: mpesa, after: mtn} {
				if !slices.ContainsFunc(p.calls, func(c call) bool { return c.place == want }) {
					d.t.Errorf("payment %d did not take %s: %+v", p.shillings, want, p.calls)
				}
			}
		})
	}, leastCommitted: 100},
}

// writtenSecret matches a secret in the world's settings. Each one is its own name.
var writtenSecret = regexp.MustCompile(`(?i)((?:keys?|secrets?|credential|password): \[?)(\w+)`)

func TestStaffCase(t *testing.T) {
	for _, match := range writtenSecret.FindAllStringSubmatch(tenants, -1) {
		t.Setenv("PAYHUB_SECRET_"+match[2], match[2])
	}
	playCases(t, staffCases)
}

// settingsOf returns the world's tenants with references in place of their secrets.
func settingsOf(d *Day) string {
	flags := d.world.Flags("", "")
	return writtenSecret.ReplaceAllString(flags[len(flags)-1], `$1"{{secrets.$2}}"`)
}

func applySettings(d *Day, tenants string) {
	if err := d.act("/settings", fmt.Sprintf(`,"document":%q`, "hub.tenants:"+tenants)); err != nil {
		d.t.Error(err)
	}
}
