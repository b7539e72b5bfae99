package badday

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/sim/simhub"
)

// trouble is an event as the judge knows it. It excuses delays and refusals of the payments at its place, and no others.
type trouble struct {
	period
	// place is empty if the trouble concerns a single payment.
	place, what string
	// down also excuses a payment that expires.
	down bool
	// total means that the place serves no call at all.
	total bool
}

// declare records a trouble, and keeps the day going until it is over.
func (d *Day) declare(t trouble, from, length time.Duration) {
	t.period = period{d.began.Add(from), d.began.Add(from + length)}
	d.troubles = append(d.troubles, t)
	d.at(from+length, func() {})
}

// Outage runs a function during which some places are down.
func (d *Day) Outage(what string, places []string, during func()) {
	ctx, stop := context.WithCancel(d.t.Context())
	defer stop()
	d.running.Go(func() { d.watchPlaces(ctx) })
	d.declareDuring(trouble{what: what, down: true, total: true}, places, during)
}

// Disruption runs a function during which the hub itself may delay or refuse any payment.
func (d *Day) Disruption(what string, during func()) {
	d.declareDuring(trouble{what: what}, []string{Amber, Cobalt, Jade}, during)
}

func (d *Day) declareDuring(t trouble, places []string, during func()) {
	from := time.Since(d.began)
	during()
	for _, t.place = range places {
		d.declare(t, from, time.Since(d.began)-from)
	}
}

// inject schedules a fault of a simulator. Without a share it hits every call.
func (d *Day) inject(fault sim.Fault, from, length time.Duration) {
	fault.Share, fault.Seed, fault.For = cmp.Or(fault.Share, 1), d.dice.Uint64(), length.String()
	place, operation, _ := strings.Cut(fault.Target, "/")
	// Mojaloop responds only by callback, so it is down without them.
	degraded := fault.Kind == sim.Lagging || fault.Kind == simhub.Double || operation == sim.Callback && place != mojaloop
	total := operation == "*" && fault.Share == 1 && slices.Contains(outages, fault.Kind)
	d.declare(trouble{place: place, what: fault.Kind + " " + operation, down: !degraded, total: total}, from, length)
	d.at(from, func() {
		if _, err := d.world.faults.Add(fault); err != nil {
			d.t.Error(err)
		}
		if total {
			ctx, stop := context.WithTimeout(d.t.Context(), length)
			defer stop()
			d.watchPlaces(ctx)
		}
	})
}

// An event schedules itself for a period.
type event func(d *Day, from, length time.Duration)

// faultAt returns the event of a fault on an operation of one of some places.
func faultAt(places []string, operation string, fault sim.Fault) event {
	return func(d *Day, from, length time.Duration) {
		aimed := fault
		aimed.Target = places[d.dice.IntN(len(places))] + "/" + operation
		d.inject(aimed, from, length)
	}
}

var (
	simulated   = []string{mpesa, mtn, bank, mojaloop, Cobalt}
	outages     = []string{sim.Refused, sim.Hang, sim.Unauthorized, simhub.Unavailable}
	callingBack = []string{mpesa, mtn, mojaloop}
)

var events = []event{
	faultAt(simulated, "*", sim.Fault{Kind: sim.Refused}),
	faultAt(simulated, "*", sim.Fault{Kind: sim.Hang}),
	faultAt(simulated, "*", sim.Fault{Kind: simhub.Unavailable}),
	faultAt(simulated, "*", sim.Fault{Kind: simhub.Unanswered, Share: 0.3}),
	faultAt([]string{mpesa, mtn}, "*", sim.Fault{Kind: sim.Unauthorized}),
	faultAt([]string{mpesa, mtn, bank}, "*", sim.Fault{Kind: sim.Busy, PerSecond: 1}),
	faultAt([]string{mpesa, mtn, bank}, "query", sim.Fault{Kind: sim.Lagging}),
	faultAt([]string{mpesa}, "payout", sim.Fault{Kind: darajasim.InternalError}),
	faultAt(callingBack, sim.Callback, sim.Fault{Kind: simhub.Lost, Share: 0.5}),
	faultAt(callingBack, sim.Callback, sim.Fault{Kind: simhub.Double}),
	faultAt(callingBack, sim.Callback, sim.Fault{Kind: simhub.Late, Delay: "1s", MaxDelay: "1m"}),
	emptyFloat,
	burst,
	frozenCustomer,
	returnedPayout,
	reversedCollection,
	correctedPayroll,
	cancellations,
}

// Events schedules events that begin within a period, last 20 s to 3 minutes and may overlap. None repeats before all have occurred.
func (d *Day) Events(count int, length time.Duration) {
	order := d.dice.Perm(len(events))
	for i := range count {
		events[order[i%len(order)]](d, d.within(length), 20*time.Second+d.within(160*time.Second))
	}
}

// BriefEvents schedules faults at three places, for a day in real time. Each begins within a period, lasts as long, and leaves no
// request whose outcome takes minutes to learn.
func BriefEvents(d *Day, length time.Duration) {
	for _, fault := range []sim.Fault{
		{Kind: sim.Refused, Target: mtn + "/*"},
		{Kind: sim.Refused, Target: Cobalt + "/*"},
		{Kind: simhub.Double, Target: mpesa + "/" + sim.Callback},
	} {
		d.inject(fault, d.within(length), length)
	}
}

func emptyFloat(d *Day, from, length time.Duration) {
	place, topUp := mpesa, d.world.mpesa.TopUp
	if d.dice.IntN(2) == 0 {
		place, topUp = mtn, func(shillings int64) { d.world.mtn.TopUp(100 * shillings) }
	}
	d.declare(trouble{place: place, what: "empty float"}, from, length)
	d.at(from, func() { topUp(-ample) })
	d.at(from+length, func() { topUp(ample) })
}

// burst sends ten times as many payouts as a place has slots.
func burst(d *Day, from, _ time.Duration) {
	const count = 320
	d.declare(trouble{place: Amber, what: "burst"}, from, count*drainPerPayment)
	d.stream(way{payout, Amber, mpesa}, count, from, time.Second)
}

// frozenCustomer freezes an account while a payment to it is under way.
func frozenCustomer(d *Day, from, length time.Duration) {
	p := d.plan(way{transfer, Amber, Cobalt})
	p.to.account, p.rejection = customer(Cobalt, customers), "the payee is frozen"
	d.send(from, p)
	core := d.world.cores[0]
	for at, standing := range map[time.Duration]ams.Standing{d.within(8 * time.Second): ams.StandingFrozen, length: ams.StandingOpen} {
		d.at(from+at, func() {
			if err := core.SetStanding(Cobalt, p.to.account, standing); err != nil {
				d.t.Error(err)
			}
		})
	}
}
