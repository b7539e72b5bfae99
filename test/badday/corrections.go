package badday

import (
	"net/http"
	"time"

	"github.com/payhub/payhub/internal/sim"
)

// correctedPayroll sends a payroll with two bad rows, and later the whole file again with those corrected. An operator pays only the
// new rows. A row that is paid again shows as a payment for which no caller asked.
func correctedPayroll(d *Day, from, length time.Duration) {
	const bad = 2
	rows := d.planPayroll(way{payout, Cobalt, bank}, 8)
	corrected, good, mistaken := rows[:bad], rows[bad:len(rows)-bad], rows[len(rows)-bad:]
	for _, p := range mistaken {
		p.to.account, p.rejection = p.to.account[:8]+fullWallet, "the wallet is full"
	}
	d.at(from, func() {
		d.payBatch(rows[bad:])
		if !d.sleep(length) {
			return
		}
		batch := d.payBatch(rows[:len(corrected)+len(good)])
		d.insist(func() error { return d.act("/batches/"+batch+"/approve-new-rows", "") })
	})
}

// cancellations cancels payouts at random times, while their rail goes down and comes back.
func cancellations(d *Day, from, length time.Duration) {
	d.inject(sim.Fault{Kind: sim.Refused, Target: "mtn/*"}, from+time.Second, length)
	for range 6 {
		p, after := d.plan(way{payout, Amber, mtn}), d.within(length)
		p.rejection = "it is cancelled"
		d.at(from+d.within(3*time.Second), func() {
			d.pay(p)
			if d.sleep(after) && d.cancel(p) == nil {
				p.cancelled = time.Now()
			}
		})
	}
}

// cancel fails if the payment has ended.
func (c client) cancel(p *payment) error {
	var listed struct{ ProcessInstanceKey string }
	if err := c.do(Operator, http.MethodGet, "/api/v1/transfers/"+p.id, "", nil).decode(&listed); err != nil {
		return err
	}
	return c.act("/instances/"+listed.ProcessInstanceKey+"/cancel", "")
}

// insist repeats a request of the staff until it succeeds.
func (s *schedule) insist(request func() error) {
	err := request()
	for began := time.Now(); err != nil && time.Since(began) < callerTimeout && s.sleep(time.Second); {
		err = request()
	}
	if err != nil {
		s.t.Error(err)
	}
}

// undone returns the event in which the bank undoes a payment at the end of the period, if it has been made by then.
func undone(w way) event {
	return func(d *Day, from, length time.Duration) {
		p, server := d.plan(w), d.world.banks[0]
		back := d.planReverse(returned, p)
		d.send(from, p)
		d.at(from+length, func() {
			if now := time.Now(); server.giveBack(p.shillings) {
				back.sent, back.accepted = now, now
			}
		})
	}
}

var (
	returnedPayout     = undone(way{payout, Cobalt, bank})
	reversedCollection = undone(way{prompt, bank, Cobalt})
)
