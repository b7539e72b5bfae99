// Package steady makes a time that never goes back of clocks that do.
package steady

// Clock makes a partition's time of a leader's wall clock. That time never goes back. Where it is ahead of the clock, because an
// earlier leader's was fast or this one was set back, it must not stand still until the clock has caught up, or every timer would: it
// goes on from the last decision, a tenth slower than it should, until both meet.
type Clock struct {
	at    int64 // the time when it was ahead last, ms since the epoch; 0 if it never was
	since int64 // when that was, by a clock that nobody sets, in ms
}

// Now is the partition's time when the wall clock shows wall, a clock that nobody sets shows steady, and the last decision was at last; all
// in ms, the first and the last since the epoch.
func (c *Clock) Now(wall, steady, last int64) int64 {
	now := wall
	if c.at > 0 {
		now = max(now, c.at+(steady-c.since)*9/10)
	}
	if now < last {
		now, c.at, c.since = last, last, steady
	}
	return now
}
