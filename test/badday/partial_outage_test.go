package badday

import (
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/simhub"
	"github.com/payhub/payhub/hub/sim"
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
