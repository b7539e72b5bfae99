package executor_test

import (
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
)

// actOnControls pauses or resumes a rail, changes what the provider does next, and responds as the caller, asked or not.
func (c *trial) actOnControls() {
	if c.chance(3) {
		id := []string{"acme", "second"}[c.IntN(2)]
		c.provider.paused[id] = !c.provider.paused[id]
	}
	if c.provider.first == rail.Rejected && len(c.provider.requests) > 0 && c.chance(30) {
		c.provider.first = []rail.State{rail.Done, rail.Pending}[c.IntN(2)]
	}
	if c.terms.ConfirmMillis > 0 && c.chance(25) {
		response := payment.Confirmation{Accept: c.chance(90), Version: c.payment().Draft.Version}
		c.confirmed = c.confirmed || response.Accept
		c.signal(payment.SignalConfirmation, payment.Signal{Confirmation: &response})
	}
}

// callBack reports news about a request, with or without its outcome.
func (c *trial) callBack(r *railRequest) {
	signal := payment.Signal{Reference: r.Reference}
	if o := c.payment().Operation(r.Reference); o != nil && (o.Notice != nil || c.chance(50)) {
		c.seen["notice"]++
		signal.Notice = executor.Notice(o, c.provider.answer(r.Reference))
	}
	c.signal(payment.SignalCallback, signal)
}

// recoverDoublePayout does what the hub asks of an operator after a rail has executed a payout that it had rejected.
func (c *trial) recoverDoublePayout() bool {
	p := c.payment()
	o := p.Undecided()
	if o == nil || o.Kind != payment.Reverse || !p.PlaceOf(o).OnRail() {
		return false
	}
	if !c.recovered[o.Target] {
		c.seen["paid twice"]++
		c.recovered[o.Target] = true
		c.add("rail", p.Leg(payment.PayeeLeg).Amount.Neg())
	}
	c.signal(payment.SignalDecision+"2", payment.Signal{Reference: o.Reference, Decision: &payment.Decision{Decision: contract.DecideDone}})
	return true
}

func (c *trial) countControls(p *payment.Payment) {
	if p.Draft.Confirmed {
		c.seen["confirmed"]++
	}
	for _, o := range p.Operations {
		if o.Attempt > 0 && o.State == payment.Done {
			c.seen["further attempt"]++
		}
		if o.ParkedAt != 0 {
			c.seen["parked"]++
		}
	}
}
