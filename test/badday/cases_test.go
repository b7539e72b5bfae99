//go:build slow

package badday

import (
	"fmt"
	"maps"
	"os"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// dayCase is a short day with one event.
type dayCase struct {
	name string
	play func(*Day, *devHub)
	// leastCommitted is a percentage, for a case whose payments may expire.
	leastCommitted int64
	// long marks a case with hundreds of payments, which only the slow tier plays.
	long bool
}

var cases = []dayCase{
	{name: "slow-payouts", play: func(d *Day, _ *devHub) {
		d.latency(mpesa, "2s", "2s")
		d.stream(toMPESA, 80, 0, 0)
	}},
	{name: "slow-prompts", play: func(d *Day, _ *devHub) {
		d.latency(mpesa, "2s", "2s")
		d.stream(way{prompt, mpesa, Amber}, 80, 0, 0)
	}},
	{name: "rejected-tokens", play: func(d *Day, _ *devHub) {
		d.inject(sim.Fault{Kind: sim.Unauthorized, Target: "mpesa/*"}, 0, 50*second)
		d.payroll(toMPESA, 40, second)
	}},
	{name: "unavailable", play: func(d *Day, _ *devHub) {
		d.inject(sim.Fault{Kind: simhub.Unavailable, Target: "mpesa/*"}, 5*second, 20*second)
		d.stream(toMPESA, 15, 0, 30*second)
		d.stream(way{payout, Amber, routed}, 15, 0, 30*second)
	}},
	{name: "internal-error", play: func(d *Day, _ *devHub) {
		d.inject(sim.Fault{Kind: darajasim.InternalError, Target: "mpesa/payout"}, 0, 20*second)
		d.stream(toMPESA, 5, second, 10*second)
	}},
	{name: "rate-limits", play: func(d *Day, _ *devHub) {
		for _, rail := range []string{mpesa, mtn} {
			d.inject(sim.Fault{Kind: sim.Busy, Target: rail + "/*", PerSecond: 1}, 0, minute)
			d.payroll(way{payout, Amber, rail}, 10, second)
			d.stream(way{prompt, rail, Amber}, 3, 0, 50*second)
		}
	}, leastCommitted: 100},
	{name: "collections-in-an-outage", play: func(d *Day, _ *devHub) {
		for _, rail := range []string{mpesa, mtn} {
			d.inject(sim.Fault{Kind: sim.Refused, Target: rail + "/*"}, 5*second, 90*second)
			d.stream(way{prompt, rail, Amber}, 15, 6*second, minute)
		}
	}, leastCommitted: 80},
	{name: "oldest-first", play: oldestFirst, leastCommitted: 100},
	{name: "status-queries-down", play: statusQueriesDown, leastCommitted: 100},
	{name: "fallback-without-float", play: fallbackWithoutFloat, leastCommitted: 100},
	{name: "first-rail-topped-up", play: firstRailToppedUp, leastCommitted: 100},
	{name: "missing-permission", play: missingPermission},
	{name: "over-the-float", play: func(d *Day, _ *devHub) {
		d.world.mpesa.TopUp(10_000 - ample)
		oneTooLarge(d, toMPESA, func() { d.world.mpesa.TopUp(ample) })
	}, leastCommitted: 100},
	{name: "over-the-float-without-callbacks", play: func(d *Day, _ *devHub) {
		d.inject(sim.Fault{Kind: simhub.Lost, Target: "mpesa/" + sim.Callback}, 0, 20*second)
		d.world.mpesa.TopUp(-ample)
		d.declare(trouble{place: mpesa, what: "empty float"}, 0, 3*minute)
		d.at(3*minute, func() { d.world.mpesa.TopUp(ample) })
		d.stream(toMPESA, 3, second, second)
	}, leastCommitted: 100},
	{name: "resumed-over-the-float", play: func(d *Day, _ *devHub) {
		d.world.mpesa.TopUp(-ample)
		d.declare(trouble{place: mpesa, what: "empty float"}, 0, 8*minute)
		d.stream(toMPESA, 1, second, second)
		for i := range 20 {
			d.at(time.Duration(i+1)*20*second, func() { must(d.t, d.act("/rails/"+Amber+"/"+mpesa+"/resume", "")) })
		}
		d.at(8*minute, func() { d.world.mpesa.TopUp(ample) })
	}, leastCommitted: 100},
	{name: "over-the-debit-cap", play: func(d *Day, _ *devHub) {
		d.world.scheme.SetNetDebitCap(Jade, kes(10_000))
		oneTooLarge(d, toMojaloop, func() { d.world.scheme.SetNetDebitCap(Jade, kes(ample)) })
	}},
	{name: "empty-400", play: func(d *Day, _ *devHub) {
		for _, target := range []string{"mtn/collect", "mtn/payout", "mtn/query", "mtn/other"} {
			d.inject(sim.Fault{Kind: sim.BadRequest, Target: target}, 0, 3*minute)
		}
		d.stream(way{prompt, mtn, Amber}, 6, second, minute)
		d.stream(way{payout, Amber, mtn}, 6, second, minute)
	}},
	{name: "account-system-down", play: func(d *Day, _ *devHub) {
		d.latency(Cobalt, "200ms", "400ms")
		d.inject(sim.Fault{Kind: sim.Refused, Target: "cobalt/*"}, 0, 6*minute)
		d.stream(way{transfer, Cobalt, Amber}, 36, second, 6*minute)
		d.payroll(toBank, 5, minute)
		d.stream(insideAmber, 6, second, 6*minute)
	}, leastCommitted: 80},
	{name: "ledger-down-at-start", play: func(d *Day, h *devHub) {
		const tenant = "- {id: onyx, accountSystem: {url: 'postgres://hub@%s/books?sslmode=disable'}}\n"
		h.restart(func() { h.moreTenants = fmt.Sprintf(tenant, hubtest.FreeAddress(d.t)) })
		d.declare(trouble{place: "onyx", what: "ledger down", down: true}, 0, 10*second)
		d.stream(insideAmber, 5, 0, 10*second)
	}},
	{name: "repointed-rail", play: func(d *Day, h *devHub) {
		d.inject(sim.Fault{Kind: simhub.Unanswered, Target: "bank/write"}, 0, minute)
		d.inject(sim.Fault{Kind: simhub.Unavailable, Target: "bank/query"}, 0, minute)
		repoint(d, h, d.world.startBank)
	}},
	{name: "repointed-account-system", play: func(d *Day, h *devHub) {
		d.inject(sim.Fault{Kind: simhub.Unavailable, Target: "cobalt/write"}, 0, 20*second)
		repoint(d, h, d.world.startCore)
	}},
	{name: "returned-payout", play: func(d *Day, _ *devHub) {
		returnedPayout(d, 0, 40*second)
		d.inject(sim.Fault{Kind: simhub.Unavailable, Target: "bank/*"}, minute, minute)
		returnedPayout(d, 0, 70*second)
	}},
	{name: "return-behind-a-lagging-query", play: func(d *Day, _ *devHub) {
		d.inject(sim.Fault{Kind: sim.Lagging, Target: "bank/query"}, 30*second, 2*minute)
		returnedPayout(d, 0, 40*second)
	}, leastCommitted: 100},
	{name: "reversed-collection", play: func(d *Day, _ *devHub) { reversedCollection(d, 0, 40*second) }, leastCommitted: 100},
	{name: "corrected-payroll", play: func(d *Day, _ *devHub) { correctedPayroll(d, 0, 20*second) }, leastCommitted: 75},
	{name: "cancellations", play: func(d *Day, _ *devHub) { cancellations(d, 0, minute) }},
	{name: "reviews", play: reviews, leastCommitted: 33},
	{name: "redeployed-flows", play: redeployedFlows},
	{name: "wrong-decision", play: wrongDecision, leastCommitted: 100},
	{name: "unmatched-callback", play: unmatchedCallback},
	{name: "small-top-ups", play: smallTopUps, leastCommitted: 100},
	{name: "declined-for-long", play: declinedForLong, leastCommitted: 100},
	{name: "busy-account", long: true, play: busyAccount, leastCommitted: 100},
	{name: "two-busy-accounts", long: true, play: twoBusyAccounts, leastCommitted: 100},
	{name: "hanging-batches", play: func(d *Day, _ *devHub) {
		d.latency(Cobalt, "200ms", "400ms")
		d.inject(sim.Fault{Kind: sim.Hang, Target: "cobalt/*"}, 0, 2*minute)
		for range 8 {
			d.payroll(way{transfer, Cobalt, Cobalt}, 20, second)
		}
		d.payroll(insideAmber, 5, 10*second)
	}},
	{name: "noisy-caller", long: true, play: func(d *Day, _ *devHub) {
		d.declare(trouble{place: Cobalt, what: "burst"}, 0, 3*minute)
		d.stream(toBank, 320, 0, 0)
		d.stream(insideAmber, 20, second, minute)
	}},
}

func TestCase(t *testing.T) {
	playCases(t, cases)
}

func playCases(t *testing.T, cases []dayCase) {
	for _, c := range cases {
		if c.long && !testkit.InSlowTier() {
			continue
		}
		hubtest.Run(t, c.name, func(t *testing.T) {
			d, h := begin(t, 1)
			c.play(d, h)
			score := d.End()
			score.Expect(t)
			if 100*score.committed < c.leastCommitted*score.payments {
				t.Errorf("%d of %d payments committed, want at least %d%%", score.committed, score.payments, c.leastCommitted)
			}
		})
	}
}

// missingPermission rejects reversals. That is no trouble of the rail's payouts, so they count as bystanders.
func missingPermission(d *Day, _ *devHub) {
	_, err := d.world.faults.Add(sim.Fault{Kind: sim.Forbidden, Target: "mpesa/refund", Share: 1, For: "90s"})
	must(d.t, err)
	d.declare(trouble{what: "reversals lack a permission"}, 0, 90*second)
	d.sendAndRefund(0, d.plan(way{prompt, mpesa, Amber})).rejection = "a permission is missing"
	d.stream(toMPESA, 6, 30*second, 30*second)
}

// oneTooLarge sends a payment that does not fit until a top-up, and then small ones, which count as bystanders.
func oneTooLarge(d *Day, w way, topUp func()) {
	large := d.plan(w)
	large.shillings, large.rejection = 50_000, "it is too large"
	d.send(0, large)
	d.declare(trouble{what: "one payment is too large"}, 0, 90*second)
	d.stream(w, 6, 30*second, 30*second)
	d.at(90*second, topUp)
}

// repoint runs the hub against another server for two minutes, while payouts are open.
func repoint(d *Day, h *devHub, startOther func()) {
	d.latency(Cobalt, "200ms", "400ms")
	d.stream(toBank, 4, second, 0)
	time.Sleep(18 * second)
	right := maps.Clone(d.world.urls)
	d.Outage("wrong address", []string{Cobalt, bank}, func() {
		h.restart(startOther)
		time.Sleep(2 * minute)
		h.restart(func() { d.world.urls = right })
	})
}

// unmatchedCallback resets the hub's data folder while the results of payouts are on their way.
func unmatchedCallback(d *Day, h *devHub) {
	earlier := d.t.TempDir()
	h.restart(func() { must(d.t, os.CopyFS(earlier, os.DirFS(h.data))) })
	now := time.Since(d.began)
	d.inject(sim.Fault{Kind: simhub.Late, Target: "mpesa/callback", Delay: "1m"}, now, 2*minute)
	for range 3 {
		p := d.plan(toMPESA)
		p.forgotten = true
		d.send(now+second, p)
	}
	time.Sleep(15 * second)
	h.restart(func() { h.data = earlier })
}

// busyAccount pays a payroll from one Fineract account, while that customer and the others make single payments.
func busyAccount(d *Day, _ *devHub) {
	d.declare(trouble{what: "a payroll from one account"}, 0, 4*minute)
	rows := d.planPayroll(toBank, 100)
	for _, row := range rows {
		row.isTheEvent, row.within = true, 20*minute
	}
	d.at(0, func() { d.payBatch(rows) })
	for i := range 24 {
		p := d.plan(way{transfer, Cobalt, Amber})
		if i%3 == 0 {
			p.from = rows[0].from
		}
		p.within = minute
		if p.from == rows[0].from { // it competes for the account's lock, but must not wait for the whole payroll
			p.isTheEvent, p.within = true, 4*minute
		}
		d.send(time.Duration(i)*10*second, p)
	}
}

// twoBusyAccounts makes transfers between two Fineract accounts that each pay a payroll. A transfer needs both locks at once.
func twoBusyAccounts(d *Day, _ *devHub) {
	d.declare(trouble{what: "two payrolls"}, 0, 3*minute)
	employers := []party{partyAt(Cobalt, 0), partyAt(Cobalt, 1)}
	for _, employer := range employers {
		rows := d.planPayroll(toBank, 40)
		for _, row := range rows {
			row.from, row.isTheEvent = employer, true
		}
		d.at(0, func() { d.payBatch(rows) })
	}
	for i := range 12 {
		p := d.plan(way{transfer, Cobalt, Cobalt})
		p.from, p.to, p.isTheEvent = employers[0], employers[1], true
		d.send(time.Duration(i+1)*15*second, p)
	}
}
