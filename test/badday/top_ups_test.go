//go:build slow

package badday

import (
	"net/http"
	"strings"

	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/simhub"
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

// firstRailToppedUp empties both rails of a route after the hub has read their balances, and tops up only the first.
func firstRailToppedUp(d *Day, _ *devHub) {
	d.at(20*second, func() {
		d.world.mpesa.TopUp(-ample)
		d.world.mtn.TopUp(-100 * ample)
	})
	d.declare(trouble{place: mpesa, what: "empty float"}, 0, 3*minute)
	d.declare(trouble{place: mtn, what: "empty float"}, 0, 3*minute)
	d.stream(way{payout, Amber, routed}, 6, 21*second, 20*second)
	d.at(2*minute, func() { d.world.mpesa.TopUp(ample) })
}

// declinedForLong loses every result of a payout while the float is empty, so only status queries tell of the rejections.
func declinedForLong(d *Day, _ *devHub) {
	const length = 12 * minute
	d.world.mpesa.CallBackThrough(lostResults{})
	d.at(20*second, func() { d.world.mpesa.TopUp(-ample) })
	d.declare(trouble{place: mpesa, what: "empty float"}, 0, length+2*minute)
	d.stream(toMPESA, 2, 21*second, second)
	d.at(length, func() { d.world.mpesa.TopUp(ample) })
}

type lostResults struct{}

func (lostResults) RoundTrip(r *http.Request) (*http.Response, error) {
	if strings.HasSuffix(r.URL.Path, "/result") {
		return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, r.Body.Close()
	}
	return http.DefaultTransport.RoundTrip(r)
}
