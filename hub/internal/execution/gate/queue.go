package gate

import (
	"context"
	"slices"
	"time"
)

const (
	// linger is how long a call waits in memory. It occupies a worker meanwhile, so a longer wait happens in the engine.
	linger = 250 * time.Millisecond
	// maxQueueWait bounds the time until a queued job is delivered again, because the estimate may be too high.
	maxQueueWait = 20 * time.Second
	// maxWaitPerCall bounds it for each call up to its own. Nothing wakes a job when a slot gets free, so the next ones look often.
	maxWaitPerCall = time.Second
	// throttlePause is how long a lane rests after a rate limit.
	throttlePause = time.Second

	// A place is overloaded once a live payment would wait for so many rounds of its slots, or for so long.
	overloadRounds = 4
	overloadWait   = 15 * time.Second
)

// lane has the slots for one sort of call.
type lane struct {
	slots int
	// window is how many slots may be used. It halves at a rate limit, begins at one after an outage, and grows with each response.
	window, running int
	restUntil       time.Time
	// took is the smoothed duration of a call. moved is when a call last ended, or when the first of the running ones began.
	took  time.Duration
	moved time.Time
	// line has the calls that linger, in the order of their turns.
	line []*lingering
}

type lingering struct {
	call Call
	turn chan *Slot
}

func (g *Gate) lane(call Call) *lane {
	if g.lanes[call.Lane] == nil {
		slots := g.slots
		if call.narrow() {
			slots = min(slots, slotsPerAccount)
		}
		g.lanes[call.Lane] = &lane{slots: slots, window: slots}
	}
	return g.lanes[call.Lane]
}

func (c Call) goesBefore(other Call) bool {
	if c.Yields != other.Yields {
		return other.Yields
	}
	if c.Yields && c.Accepted.Equal(other.Accepted) { // rows that start together would each wait for all the others
		return c.Ticket < other.Ticket
	}
	return !c.Accepted.After(other.Accepted)
}

// hasRoom reports whether a call can have a slot. One that yields leaves a slot free for each live payment that waits in the engine.
// Just after a recovery, every call does so for all that have their turn first.
func (g *Gate) hasRoom(l *lane, call Call) bool {
	now := g.now()
	if call.Yields && g.claims.cover(call, now) {
		return false
	}
	if l.running > 0 && g.health.onProbation(call, now) { // The last trial has not ended.
		return false
	}
	free := l.window - l.running
	switch {
	case free <= 0:
	case g.health.place.state != open && now.Sub(g.health.recoveredAt) < oldestFirstFor:
		free -= g.backlog.queuedBefore(call, now)
	case call.Yields:
		free -= g.backlog.queuedBefore(Call{Lane: call.Lane, Yields: true}, now)
	}
	return free > 0 && !now.Before(l.restUntil)
}

// queueWait estimates when a call will have its turn.
func (g *Gate) queueWait(l *lane, call Call) *Wait {
	now := g.now()
	ahead := len(l.line) + g.backlog.queuedBefore(call, now)
	var silence time.Duration
	if l.running > 0 {
		silence = now.Sub(l.moved)
	}
	estimate := time.Duration(ahead+1) * max(l.took, silence) / time.Duration(l.window)
	estimate = max(estimate, silence/2) + max(l.restUntil.Sub(now), 0)
	long := ahead >= overloadRounds*g.slots || ahead >= g.slots && estimate >= overloadWait
	if l.window < l.slots { // the window doubles with each round, so the turn comes sooner
		estimate = max(estimate/2, l.restUntil.Sub(now))
	}
	estimate = min(estimate, time.Duration(ahead+1)*maxWaitPerCall, maxQueueWait)
	return &Wait{Reason: "its queue is full", Queued: true, For: max(estimate, linger), Overloaded: long && !call.Yields}
}

// linger waits briefly for a slot, and returns nil if none comes. It releases the gate's lock meanwhile.
func (g *Gate) linger(ctx context.Context, l *lane, call Call) *Slot {
	own := &lingering{call: call, turn: make(chan *Slot, 1)}
	position := len(l.line)
	for position > 0 && !l.line[position-1].call.goesBefore(call) {
		position--
	}
	l.line = slices.Insert(l.line, position, own)
	g.advance(l)

	timer := time.NewTimer(linger)
	defer timer.Stop()
	var slot *Slot
	g.mu.Unlock()
	select {
	case slot = <-own.turn:
	case <-timer.C:
	case <-ctx.Done():
	}
	g.mu.Lock()

	g.advance(l) // the lane's rest may have ended
	l.line = slices.DeleteFunc(l.line, func(other *lingering) bool { return other == own })
	if len(own.turn) > 0 {
		slot = <-own.turn
	}
	return slot
}

func (g *Gate) release(l *lane) {
	l.running--
	g.advance(l)
}

// advance gives the free slots to the calls that linger.
func (g *Gate) advance(l *lane) {
	for len(l.line) > 0 {
		next := l.line[0]
		if !g.hasRoom(l, next.call) || g.health.obstacle(next.call, g.now()) != nil {
			return
		}
		l.line = l.line[1:]
		next.turn <- g.take(l, next.call)
	}
}

// adapt changes the lane's pace after a call.
func (l *lane) adapt(response Response, entered, now time.Time) {
	l.moved = now
	switch response {
	case Responded, NoEvidence:
		l.window = min(l.window+1, l.slots)
		if l.took == 0 {
			l.took = now.Sub(entered)
		}
		l.took += (now.Sub(entered) - l.took) / 4
	case Throttled:
		if !now.Before(l.restUntil) { // the calls of one burst count once
			l.window, l.restUntil = max(l.window/2, 1), now.Add(throttlePause)
		}
	}
}
