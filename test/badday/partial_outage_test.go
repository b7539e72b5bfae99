//go:build slow

package badday

import (
	"slices"
	"time"

	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/simhub"
)

// statusQueriesDown has one payout that needs M-PESA's status API, which is down. The later payouts count as bystanders.
func statusQueriesDown(d *Day, _ *devHub) {
	_, err := d.world.faults.Add(sim.Fault{Kind: simhub.Unavailable, Target: "mpesa/query", Share: 1, For: "5m"})
	must(d.t, err)
	d.declare(trouble{what: "status queries fail"}, 0, 5*minute)
	d.inject(sim.Fault{Kind: simhub.Lost, Target: "mpesa/" + sim.Callback}, 0, 20*second)
	d.stream(toMPESA, 1, second, 0)
	d.stream(toMPESA, 4, 3*minute, 2*minute)
}

// fallbackWithoutFloat has routed payouts whose first rail is down for a while, and whose second one is never topped up.
func fallbackWithoutFloat(d *Day, h *devHub) {
	h.restart(func() { d.world.mtn.TopUp(-100 * ample) }) // a hub reads the balances when it starts
	now := time.Since(d.began)
	d.inject(sim.Fault{Kind: sim.Refused, Target: "mpesa/*"}, now+minute, minute)
	d.stream(way{payout, Amber, routed}, 10, now+minute+second, 40*second)
}

// oldestFirst has payouts that wait for minutes, so that their own backoffs would bring them back in any order.
func oldestFirst(d *Day, _ *devHub) {
	const back = 150 * second
	d.latency(mpesa, "2s", "2s")
	d.inject(sim.Fault{Kind: sim.Refused, Target: "mpesa/*"}, 0, back)
	for i := range 6 {
		d.payroll(toMPESA, 1, time.Duration(1+25*i)*second) // single payments would be refused
	}
	d.t.Cleanup(func() {
		var sent []time.Duration
		for _, p := range d.payments {
			for _, c := range p.calls {
				sent = append(sent, c.from.Sub(d.began)-back)
			}
		}
		if len(sent) != len(d.payments) || slices.Min(sent) != sent[0] || slices.Max(sent) > 20*second {
			d.t.Errorf("from the oldest to the newest, the payouts were sent %v after the outage", sent)
		}
	})
}
