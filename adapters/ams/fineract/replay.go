package fineract

import (
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// Fineract replays a key whatever the body is, and finds a transaction only by its amount. So a payment that a restore has lost, and
// that is repeated with other fees, shows only as a replay that the books do not confirm.

// replaySeen is the key under which a call notes that Fineract has replayed a success.
type replaySeen struct{}

func noteReplay(ctx context.Context) {
	call, _ := admitted.CallOf(ctx)
	call.Cache[replaySeen{}] = true
}

// confirmReplay checks a move of the interoperation API against the books, if its success was a replay.
func (c *core) confirmReplay(ctx context.Context, m guard.Move, outcome ams.Outcome[time.Time]) ams.Outcome[time.Time] {
	call, _ := admitted.CallOf(ctx)
	if !m.Admitted || outcome.Kind() != ams.KindDone || call.Cache[replaySeen{}] == nil {
		return outcome
	}
	traced := c.Trace(ctx, m)
	switch found, read := traced.Value(); {
	case !read:
		return ams.Unknown[time.Time](traced.Err())
	case !found:
		return otherAmount(m)
	}
	return outcome
}

// endedHold is the outcome of a replayed hold that is neither open nor booked for its amount.
func (c *core) endedHold(ctx context.Context, m guard.Move, r route) ams.Outcome[time.Time] {
	code := transferCode(m.Reference)
	isOwn := func(t transaction) bool {
		return !t.Reversed && (t.of(code) || t.ReleaseID == 0 && t.Reason == holdReason(m.Reference))
	}
	anyAmount := search{types: []int{typeHold, typeWithdrawal}, keep: isOwn, last: isOwn}
	read := c.history(ctx, savings{ID: r.ID}, anyAmount)
	switch found, ok := read.Value(); {
	case !ok:
		return ams.Unknown[time.Time](read.Err())
	case len(found) > 0:
		return otherAmount(m)
	}
	return ams.Rejected[time.Time](ams.CodeHoldReleased, "hold %s was placed, and is no longer open", m.Reference)
}

func otherAmount(m guard.Move) ams.Outcome[time.Time] {
	const format = "%w: fineract has executed %s before, and its books do not show %s for it"
	return ams.Unknown[time.Time](fmt.Errorf(format, amscall.ErrOtherEffect, m.Reference, m.Amount))
}
