package badday

import (
	"cmp"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// Day schedules payments and events. Only the test's goroutine calls its methods, and their times count from the day's beginning.
type Day struct {
	*callers
	world    *World
	dice     *rand.Rand
	payments []*payment
	troubles []trouble
	// lost is the moment that a restore has lost; zero if there was none.
	lost period
	// timeout is how long after the last event the payments have to end.
	timeout time.Duration
}

// Begin opens the customers' accounts, registers the paybill and gives every simulator its latency.
func (w *World) Begin(hub Hub, seed uint64) *Day {
	d := &Day{world: w, dice: rand.New(rand.NewPCG(seed, 0)), timeout: 10 * time.Minute}
	d.callers = newCallers(client{w.t, hub}, w)
	w.proxy.hub.Store(&hub)
	for _, tenant := range []string{Amber, Jade} {
		withLedger(w.t, hub.Ledger(tenant), func(l *ledger.Ledger) {
			for _, account := range accountsOf(tenant) {
				must(w.t, l.OpenAccount(w.t.Context(), account))
			}
		})
	}
	must(w.t, d.act("/rails/amber/mpesa/register", ""))
	for _, place := range []string{mpesa, mtn, bank, mojaloop, Cobalt} {
		d.latency(place, "200ms", "4s")
	}
	d.began = time.Now()
	w.t.Cleanup(d.running.Wait)
	return d
}

func (d *Day) latency(place, least, most string) {
	fault := sim.Fault{Kind: sim.Latency, Target: place + "/*", Share: 1, Delay: least, MaxDelay: most, Seed: d.dice.Uint64()}
	_, err := d.world.faults.Put(place, fault)
	must(d.t, err)
}

// drainPerPayment is a place's slowest call, shared among its 32 slots.
const drainPerPayment = 4 * time.Second / 32

// drainPerRow is the mean time of the four calls of a row during which nothing else can write to its payer's account at Fineract.
const drainPerRow = 4 * 2100 * time.Millisecond

// drainTime is how long the places need at most for the payments that are still open.
func (d *Day) drainTime() (total time.Duration) {
	d.observe()
	for _, p := range d.payments {
		switch {
		case p.listed.final():
		case p.inBatch && p.from.place == Cobalt:
			total += drainPerRow
		default:
			total += drainPerPayment
		}
	}
	return total
}

// End waits for the schedule and then for the payments, lets the operator decide what is in doubt, and judges the day.
func (d *Day) End() *Score {
	d.running.Wait()
	d.payments = slices.DeleteFunc(d.payments, func(p *payment) bool { return p.sent.IsZero() }) // refunds of failed payments
	d.repeatLost()
	d.await(d.timeout+d.drainTime(), func(p *payment) bool {
		return p.listed.final() || p.listed.State == inDoubt && p.unknowable()
	})
	d.operate()
	d.await(min(d.timeout, 2*time.Minute), func(p *payment) bool { return p.decision == "" || p.listed.final() })
	if hubtest.InProcess() {
		time.Sleep(time.Minute) // late callbacks arrive, and could still change a payment
	}
	d.await(time.Minute, d.notified)
	return d.judge()
}

// await polls until every accepted payment meets a condition, or the time is over.
func (d *Day) await(timeout time.Duration, met func(*payment) bool) {
	open := func(p *payment) bool { return !p.accepted.IsZero() && !p.forgotten && !met(p) }
	interval := 2 * time.Second
	if hubtest.InProcess() {
		interval = max(20*time.Second, timeout/30)
	} else if limit, limited := d.t.Deadline(); limited {
		timeout = min(timeout, time.Until(limit)-20*time.Second) // a test that times out would print no score
	}
	for end := time.Now().Add(timeout); ; time.Sleep(interval) {
		d.observe()
		if !slices.ContainsFunc(d.payments, open) || !time.Now().Before(end) {
			return
		}
	}
}

// byAmount groups the payments. A group has one payment, and perhaps its refund after it.
func (d *Day) byAmount() map[int64][]*payment {
	groups := map[int64][]*payment{}
	for _, p := range d.payments {
		groups[p.shillings] = append(groups[p.shillings], p)
	}
	return groups
}

// observe gives each payment its calls and its listing, and returns the listings that no caller asked for.
func (d *Day) observe() (surplus []listing) {
	groups := d.byAmount()
	for _, p := range d.payments {
		p.calls, p.listed = nil, listing{}
	}
	for _, c := range d.world.log.sorted() {
		for _, p := range slices.Backward(groups[c.shillings]) {
			if !c.from.Before(p.sent) {
				c.forgotten = c.overlaps(d.lost)
				p.calls = append(p.calls, c)
				break
			}
		}
	}
	listed := list[listing](d.client, "/transfers?")
	// A recovery recreates a payment and its refund in any order, so the originals are known by their ids where they have one.
	rank := map[string]int{}
	for _, group := range groups {
		rank[group[0].id] = -1
	}
	slices.SortFunc(listed, func(a, b listing) int {
		return cmp.Or(cmp.Compare(rank[a.TransactionID], rank[b.TransactionID]), cmp.Compare(a.StartedAt, b.StartedAt))
	})
	for _, l := range listed {
		shillings := cents(l.Amount) / 100
		if group := groups[shillings]; len(group) > 0 {
			group[0].listed, groups[shillings] = l, group[1:]
		} else {
			surplus = append(surplus, l)
		}
	}
	return surplus
}

// operate decides each payment in doubt at a rail from that rail's books. The operator does nothing else, and resumes no rail.
func (d *Day) operate() {
	statements := &books{}
	statements.readRails(d.world)
	groups, executed := d.byAmount(), map[*payment]bool{}
	for _, e := range statements.entries {
		executed[owner(groups, e)] = true
	}
	for _, p := range d.payments {
		p.unattended = p.listed
		if p.listed.State != inDoubt {
			continue
		}
		switch {
		case !p.listed.openAtRail():
			p.decision = "retry"
		case executed[p]:
			p.decision = "done"
		default:
			p.decision = "rejected"
		}
		if err := d.act("/transfers/"+p.listed.TransactionID+"/decide", `,"decision":"`+p.decision+`"`); err != nil {
			p.decision += ", which got " + err.Error()
		}
	}
}

// statusOf returns a payment's state in the API that has accepted it, or the error.
func (c client) statusOf(p *payment) string {
	path := "/channel/transfer/"
	if p.throughV1 {
		path = "/v1/payments/"
	}
	var status struct{ State, TransferState string }
	if err := c.do(p.tenant(), http.MethodGet, path+p.id, "", nil).decode(&status); err != nil {
		return err.Error()
	}
	return cmp.Or(status.TransferState, status.State)
}
