package badday

import (
	"fmt"
	"time"
)

const (
	// fullWallet ends the phone numbers that every simulated rail rejects.
	fullWallet = "0002"
	// sanctioned is the payee that Tariff's screening rejects.
	sanctioned = "254700006666"
)

// way is a kind of payment between two places.
type way struct {
	kind     kind
	from, to string
}

// ways is the mix of ordinary traffic.
var ways = []way{
	{transfer, Amber, Amber},
	{transfer, Amber, Cobalt},
	{transfer, Cobalt, Amber},
	{transfer, Cobalt, Cobalt},
	{transfer, Amber, Jade},
	{transfer, Jade, mojaloop},
	{payout, Amber, mpesa},
	{payout, Amber, mtn},
	{payout, Amber, routed},
	{payout, Cobalt, bank},
	{prompt, mpesa, Amber},
	{prompt, mtn, Amber},
	{paybill, mpesa, Amber},
}

// plan adds a payment with an amount of its own.
func (d *Day) plan(w way) *payment {
	n := len(d.payments)
	p := &payment{kind: w.kind, from: partyAt(w.from, n), to: partyAt(w.to, n+1), shillings: int64(100 + n)}
	d.payments = append(d.payments, p)
	return p
}

// planReverse adds a payment that undoes another.
func (d *Day) planReverse(k kind, p *payment) *payment {
	back := &payment{kind: k, from: p.to, to: p.from, shillings: p.shillings}
	d.payments = append(d.payments, back)
	return back
}

func partyAt(place string, n int) party {
	p := party{place, fmt.Sprintf("2547%04d0000", n%10_000)}
	if p.atTenant() {
		p.account = customer(place, n%customers)
	} else if place == mojaloop {
		p.account = peerPhone
	}
	return p
}

func (d *Day) send(at time.Duration, p *payment) { d.at(at, func() { d.pay(p) }) }

// stream spreads payments evenly over a period.
func (d *Day) stream(w way, count int, from, length time.Duration) {
	for i := range count {
		d.send(from+length/time.Duration(count)*time.Duration(i), d.plan(w))
	}
}

func (d *Day) payroll(w way, count int, at time.Duration) {
	rows := d.planPayroll(w, count)
	d.at(at, func() { d.payBatch(rows) })
}

// planPayroll adds the rows of a batch that has one payer.
func (d *Day) planPayroll(w way, count int) (rows []*payment) {
	employer := partyAt(w.from, d.dice.IntN(customers))
	for range count {
		p := d.plan(w)
		if p.to == employer {
			p.to = p.from
		}
		p.from, p.inBatch = employer, true
		rows = append(rows, p)
	}
	return rows
}

// sendAndRefund returns the refund.
func (d *Day) sendAndRefund(at time.Duration, p *payment) *payment {
	back := d.planReverse(refund, p)
	d.at(at, func() { d.payAndRefund(p, back) })
	return back
}

// Traffic schedules single payments of every kind at random times, and overlapping payrolls with a fifth as many rows. A few
// payments are refunded, mistyped, or bound to be rejected.
func (d *Day) Traffic(count int, length time.Duration) {
	first := len(d.payments)
	for i := range count {
		p, at := d.plan(ways[i%len(ways)]), d.within(length)
		switch unusual := d.dice.IntN(5) == 0; {
		case !unusual:
		case p.kind == paybill:
			p.to.account = suspenseAccount
		case p.to.place == routed:
			p.to.account, p.rejection, p.forbidden = sanctioned, "the payee is sanctioned", true
		case p.kind == payout:
			p.to.account, p.rejection = p.to.account[:8]+fullWallet, "the wallet is full"
		case p.to.atTenant():
			d.sendAndRefund(at, p)
			continue
		}
		d.send(at, p)
	}
	const maxRows = 100
	for rows := count / 10; rows > 0; rows -= maxRows {
		at := d.within(length / 2)
		d.payroll(way{payout, Amber, routed}, min(rows, maxRows), at)
		d.payroll(way{payout, Cobalt, bank}, min(rows, maxRows), at)
	}
	for _, p := range d.payments[first:] {
		p.ordinary = true
	}
}

func (d *Day) within(length time.Duration) time.Duration {
	return time.Duration(d.dice.Int64N(int64(length))).Truncate(time.Millisecond)
}
