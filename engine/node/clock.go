package node

import (
	"sync"
	"time"

	"github.com/payhub/payhub/engine/state"
)

// MaxClockJump is how far a node's clock may jump forward on its own word. Time never goes back in a partition, so a leader that
// followed a wrong clock would pay early and expire payments long after that clock was corrected.
const MaxClockJump = time.Minute

// guardedClock is the wall clock without the forward jumps that other nodes have not confirmed. It is safe for concurrent use.
type guardedClock struct {
	wall  func() time.Time
	began time.Time // Only its monotonic reading is used.

	mu sync.Mutex
	// offset is the trusted time at began, in ms since the epoch.
	offset int64
}

func newGuardedClock(wall func() time.Time) *guardedClock {
	return &guardedClock{wall: wall, began: time.Now(), offset: wall().UnixMilli()}
}

// now returns the trusted time in ms since the epoch, and reports whether the wall clock is too far ahead of it.
func (c *guardedClock) now() (now int64, jumped bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	wall, elapsed := c.wall().UnixMilli(), time.Since(c.began).Milliseconds()
	if trusted := c.offset + elapsed; wall-trusted > MaxClockJump.Milliseconds() {
		return trusted, true
	}
	c.offset = wall - elapsed
	return wall, false
}

// compare trusts the wall clock if most of some nodes agree with it. The reports include this node's own.
func (c *guardedClock) compare(reports diskReports, nodes int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	wall, agreeing := c.wall().UnixMilli(), 0
	for _, r := range reports {
		if max(r.Clock-wall, wall-r.Clock) <= MaxClockJump.Milliseconds() {
			agreeing++
		}
	}
	if agreeing > nodes/2 {
		c.offset = wall - time.Since(c.began).Milliseconds()
	}
}

// now is the time by which this node's leaders decide, in ms since the epoch. A node that is alone has no other clock to compare with.
func (n *Node) now() int64 {
	if n.config.single() {
		return n.config.Now().UnixMilli()
	}
	now, _ := n.clock.now()
	return now
}

// ClockJumped reports whether this node ignores a forward jump of its clock, because most other nodes do not agree with it.
func (n *Node) ClockJumped() bool {
	_, jumped := n.clock.now()
	return jumped && !n.config.single()
}

// TimeAhead returns the partition here whose last decision is furthest ahead of this node's clock; 0 if none is ahead.
func (n *Node) TimeAhead() (partition int32, by time.Duration) {
	for _, h := range n.Hosted() {
		var decidedAt int64
		if h.Replica.ReadState(func(view *state.View) { decidedAt = view.Meta().Now }) != nil {
			continue // The partition has left this node.
		}
		if ahead := time.UnixMilli(decidedAt).Sub(n.config.Now()); ahead > by {
			partition, by = h.ID, ahead
		}
	}
	return partition, by
}
