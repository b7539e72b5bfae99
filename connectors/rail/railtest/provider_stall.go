package railtest

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

var stallRule = rule{"the adapter's own timeout is not an outcome", "return done for an operation that the provider has paid", stalled}

// The withheld order has a deadline a little before payhub's usual one, so that the kit still gets a response which comes just after it.
const (
	stallDeadline = 25 * time.Second
	stallLimit    = stallDeadline + 2*time.Second
)

// Start returns the function that runs the check. A check that mostly waits begins at once, and other checks may run until that function
// is called. So start all checks, and then call their functions in order.
func (c Check) Start(ctx context.Context, s Subject, proxies Proxies) (run func() Result) {
	if c.rule.name != stallRule.name {
		return func() Result { return c.RunThrough(ctx, s, proxies) }
	}
	begun, ended := make(chan struct{}), make(chan struct{})
	var result Result
	go func() {
		defer close(ended)
		result = c.run(ctx, s, proxies, func() { close(begun) })
	}()
	select {
	case <-begun:
	case <-ended:
	}
	return func() Result {
		<-ended
		return result
	}
}

// heldCall is a call whose response the proxy withholds.
type heldCall struct {
	call
	hold  *faultproxy.Hold
	ended chan struct{}
}

// withhold makes a call, and returns when the proxy holds its request or the call has ended.
func (t trial) withhold(c call, claims func(faultproxy.Exchange) bool, do func() rail.Result) *heldCall {
	held := &heldCall{call: c, hold: t.Provider.Hold(claims), ended: make(chan struct{})}
	go func() {
		defer close(held.ended)
		held.result = do()
	}()
	select {
	case <-held.hold.Begun():
	case <-held.ended:
	}
	return held
}

// finish waits until the adapter or the kit gives up.
func (h *heldCall) finish() call {
	<-h.ended
	h.hold.Release()
	h.exchanges = h.hold.Exchanges()
	return h.call
}

// stalled lets the provider execute an order and a query, and withholds both responses until the adapter gives up.
func stalled(ctx context.Context, t trial) error {
	if t.unobserved != nil {
		return t.unobserved
	}
	paid, done, err := t.pay(ctx)
	if err != nil {
		return err
	}
	paid.ProviderReference = done.ProviderReference
	paying := t.record.histories()[0]
	t.record.requests.Stop() // What follows may belong to other checks.

	op := t.adding(t.stallUnits()).operation(t.Paid)
	op.Deadline = time.Now().Add(stallDeadline)
	end := op.Deadline
	if t.Remote {
		end = time.Now().Add(stallLimit)
	}
	ctx, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	amount := sought(op.Amount)
	isOrder := func(e faultproxy.Exchange) bool {
		return t.pattern.IsOrder(e, amount) && len(amount.Carriers([]faultproxy.Exchange{e})) > 0
	}
	send := t.withhold(call{op: op, isSend: true}, isOrder, func() rail.Result { return t.sendUnrecorded(ctx, op) })
	var first sync.Once
	isFirst := func(faultproxy.Exchange) (claimed bool) {
		first.Do(func() { claimed = true })
		return claimed
	}
	query := t.withhold(call{op: paid}, isFirst, func() rail.Result { return t.queryUnrecorded(ctx, paid) })
	first.Do(func() {}) // The query may have sent nothing.

	t.yield()
	for _, h := range []history{{send.finish()}, append(paying, query.finish())} {
		if err := t.audit(h); err != nil {
			return faultproxy.After(h.exchanges(), err)
		}
	}
	switch {
	case len(send.exchanges) == 0:
		return errBypassed
	case t.Remote && cmp.Or(t.Timeout, DefaultTimeout) < stallLimit:
		return unproven{"the kit may have given up before the adapter", fmt.Sprint("pass a --timeout of at least ", stallLimit)}
	}
	return nil
}

// stallUnits gives each way of sending its own amount, by which the proxy recognizes the withheld order and its repeats.
func (t trial) stallUnits() int64 {
	switch {
	case t.envelopes != nil:
		return 78
	case t.kind == rail.Collect:
		return 72
	}
	return 70
}
