package badday

import (
	"github.com/payhub/payhub/adapters/mojaloop/simhub"
	"github.com/payhub/payhub/hub/sim"
)

// smallTopUps adds one wage at a time to a float that cannot be read, and then enough for all. The wages must have attempts left by then.
func smallTopUps(d *Day, _ *devHub) {
	const wage, every, length = 125, 40 * second, 4 * minute
	_, err := d.world.faults.Add(sim.Fault{Kind: simhub.Unavailable, Target: "mpesa/other", Share: 1})
	must(d.t, err)
	d.world.mpesa.TopUp(-ample)
	d.declare(trouble{place: mpesa, what: "low float"}, 0, length)
	d.latency(mpesa, "1s", "1s")
	d.stream(toMPESA, 25, 0, 0)
	for at := every; at < length; at += every {
		d.at(at, func() { d.world.mpesa.TopUp(wage) })
	}
	d.at(length, func() { d.world.mpesa.TopUp(ample) })
}
