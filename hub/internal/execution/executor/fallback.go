package executor

import (
	"cmp"
	"context"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

// firstReturn is how long a payout stays away from a rail that could not take it. The pause doubles each time, because every move uses
// up an attempt, and two failing rails may each look healthy for a moment.
const firstReturn = 20 * time.Second

// availableFallback returns another rail of the route that could take a payout now, or "".
func availableFallback(ctx context.Context, d *delivery, o *payment.Operation) string {
	for _, next := range payment.Fallbacks(d.payment, o) {
		if (unsent{delivery: d, at: d.placeOf(next), o: next}).couldBeSent(ctx) {
			return next.Rail
		}
	}
	return ""
}

// couldBeSent reports whether nothing is known to stand against an attempt that is not admitted yet.
func (u unsent) couldBeSent(ctx context.Context) bool {
	call := u.at.sending(u.o)
	call.Effect = gate.Begin
	switch {
	case u.at.adapter == nil, u.at.gate.Down(), u.at.gate.Hinders(call):
		return false
	case u.leftRecently(), u.shortage(ctx) != nil, u.at.payoutsPaused(ctx):
		return false
	}
	l := u.payment.Leg(u.o.Leg)
	return checkFit(ctx, u.delivery, l, u.o.Rail) == railFits && checkRules(ctx, u.delivery, l, u.o.Rail) == railFits
}

func (u unsent) leftRecently() bool {
	pause := firstReturn
	for _, earlier := range payment.AttemptsOn(u.payment, u.o.Rail) {
		if earlier.State == payment.Rejected && earlier.Scope != "" { // a shortage has its own backoff
			continue
		}
		if payment.Age(earlier.Since, u.Now) < pause {
			return true
		}
		pause *= 2
	}
	return false
}

// leaveRail returns the result that moves an unsent payout to another rail; nil if it stays. If this node lacks the payout's rail,
// other nodes get their chance first.
func (u unsent) leaveRail(ctx context.Context, cause rail.Result) *payment.Result {
	if u.at.adapter == nil && u.Now < u.deadline(cmp.Or(u.o.ParkedAt, u.Now)).UnixMilli() {
		return nil
	}
	next := availableFallback(ctx, u.delivery, u.o)
	if next == "" {
		return nil
	}
	cause.Halted = true
	moved := result(u.o, payment.FoundParked, cause)
	if u.payment.Terms.Ruleset().CircularRoutes {
		moved.NextRail = next
	}
	return moved
}

// steer chooses the next rail of a payout that the tenant's own account has stopped, as for a low float.
func steer(ctx context.Context, d *delivery, r *payment.Result) {
	halted := r.Finding == payment.FoundRejected && r.Halted
	if halted && d.payment.Terms.Ruleset().CircularRoutes {
		r.NextRail = availableFallback(ctx, d, d.payment.Operation(r.Reference))
	}
}
