package http

import (
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
)

// HeaderAtMostOnce is "true" in each request of a hub that repeats no write by itself. A stateless adapter must reject a write without it.
const HeaderAtMostOnce = "Payhub-At-Most-Once"

// sendOnce sends a move to a stateless adapter, unless the core has it. The journal lets the executor send an admitted move once. Any
// other caller repeats a move until it gets an outcome, so a note stops its copies.
func (c *core) sendOnce(ctx context.Context, m guard.Move) ams.Outcome[time.Time] {
	trace := c.Trace(ctx, m)
	switch booked, read := trace.Value(); {
	case !read:
		return ams.NotSent[time.Time](trace.Err())
	case booked:
		return ams.Done(time.Time{})
	case m.Admitted:
		return c.send(ctx, m)
	}
	_, isFirst, err := c.Notes.Once(ctx, fmt.Sprintf("sent:%d:%s", m.Attempt, m.Reference), []byte("{}"))
	switch {
	case err != nil:
		return ams.NotSent[time.Time](err)
	case !isFirst:
		return ams.Unknown[time.Time](fmt.Errorf("%s may have been sent, and the account system has no trace of it", m.Reference))
	}
	return c.send(ctx, m)
}
