package badday

import (
	"slices"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

const (
	// maxLoss is how much of the log a restore may lose.
	maxLoss = 2 * time.Second
	// openPayrollRows is more than a place has slots, so some rows are unsent when the first ones have been paid.
	openPayrollRows = 40
)

// Disaster calls lose while a payroll is open. restore brings the hub back, and returns the time up to which it has lost nothing.
func (d *Day) Disaster(lose func(), restore func() (completeUntil time.Time)) {
	rows := d.planPayroll(way{payout, Amber, mtn}, openPayrollRows)
	d.payBatch(rows)
	testkit.Eventually(d.t, "the payroll has begun", func() bool { return d.rowsSent(rows) >= len(rows)/8 })
	d.Outage("all data folders are lost", []string{Amber, Cobalt, Jade}, func() {
		began := time.Now()
		lose()
		ended := time.Now()
		d.t.Logf("the hub is lost when %d of the payroll's %d rows have been sent", d.rowsSent(rows), len(rows))
		d.lost = period{restore(), ended}
		if loss := began.Sub(d.lost.from); testkit.TooSlow(loss, maxLoss) {
			d.t.Errorf("the restore has lost %v", loss)
		}
	})
}

// rowsSent counts the rows for which a rail has served a request.
func (d *Day) rowsSent(rows []*payment) (sent int) {
	calls := d.world.log.sorted()
	for _, p := range rows {
		if slices.ContainsFunc(calls, func(c call) bool { return c.shillings == p.shillings }) {
			sent++
		}
	}
	return sent
}

// repeatLost repeats the requests of the moment that a restore has lost, as the guide tells their callers to.
func (d *Day) repeatLost() {
	for _, p := range d.payments {
		if p.repeat != nil && d.lost.overlaps(period{p.accepted, p.responded}) {
			p.inLostMoment = true
			testkit.Succeeds(d.t, "the repeat of "+p.key(), p.repeat)
		}
	}
}
