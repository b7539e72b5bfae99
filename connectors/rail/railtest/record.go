package railtest

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

// record has the calls of one check. Each request to the provider belongs to the latest call, so calls about different operations must
// not overlap.
type record struct {
	requests *faultproxy.Recording

	mu    sync.Mutex
	calls []*call
}

// call is a Send or a Query, with what the provider received and what the rail reported.
type call struct {
	op     rail.Operation
	isSend bool
	result rail.Result
	// first is the index of its first request in the recording. exchanges is set by histories.
	first     int
	exchanges []faultproxy.Exchange
}

// history has the calls about one operation, in their order.
type history []call

func (h history) exchanges() (all []faultproxy.Exchange) {
	for _, c := range h {
		all = append(all, c.exchanges...)
	}
	return all
}

// note makes a call and records it. A nil record only makes it.
func (r *record) note(op rail.Operation, isSend bool, do func() rail.Result) rail.Result {
	if r == nil {
		return do()
	}
	r.mu.Lock()
	c := &call{op: op, isSend: isSend, first: r.requests.Len()}
	r.calls = append(r.calls, c)
	r.mu.Unlock()
	result := do()
	r.mu.Lock()
	defer r.mu.Unlock()
	c.result = result
	return result
}

// histories returns that of each operation.
func (r *record) histories() (all []history) {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	exchanges := r.requests.Exchanges()
	for i, c := range r.calls {
		end := len(exchanges)
		if i+1 < len(r.calls) {
			end = r.calls[i+1].first
		}
		c.exchanges = exchanges[c.first:end]
		at := slices.IndexFunc(all, func(h history) bool { return h[0].op.Reference == c.op.Reference })
		if at < 0 {
			at, all = len(all), append(all, nil)
		}
		all[at] = append(all[at], *c)
	}
	return all
}

// exchangesOf returns what the provider has received about an operation.
func (r *record) exchangesOf(op rail.Operation) []faultproxy.Exchange {
	for _, h := range r.histories() {
		if h[0].op.Reference == op.Reference {
			return h.exchanges()
		}
	}
	return nil
}

// send sends an operation in the way that the rail takes it.
func (t trial) send(ctx context.Context, op rail.Operation) rail.Result {
	return t.record.note(op, true, func() rail.Result { return t.sendUnrecorded(ctx, op) })
}

// queryRail queries an operation or its submission, without regard to callbacks and pushes.
func (t trial) queryRail(ctx context.Context, op rail.Operation) rail.Result {
	return t.record.note(op, false, func() rail.Result { return t.queryUnrecorded(ctx, op) })
}

const useProxy = "pass --provider, and let the adapter call --proxy in its place"

var (
	errNoProxy    = unproven{"the kit does not see the requests to the provider", useProxy}
	errBypassed   = unproven{"the adapter has sent no request through the kit's proxy", useProxy}
	errUnreadable = unproven{faultproxy.ErrNoAmount.Error(), useProxy + "; if the requests are encrypted, read the provider's books"}
)

// learn pays once without faults, to find the request that moves the money. The proxy keeps the result for later checks.
func (t trial) learn(ctx context.Context) (*faultproxy.Pattern, error) {
	switch {
	case t.Provider == nil:
		return nil, errNoProxy
	case t.Paid.ID == "":
		return nil, noParty("--party")
	}
	way := string(t.kind)
	if t.envelopes != nil {
		way += " in bulk"
	}
	t = t.adding(standOut)
	pattern, err := t.Provider.Learn(way, sought(t.Amount), func() { t.sendUnrecorded(ctx, t.operation(t.Paid)) })
	switch {
	case errors.Is(err, faultproxy.ErrNoRequest):
		return nil, errBypassed
	case err != nil:
		return nil, errUnreadable
	}
	return pattern, nil
}
