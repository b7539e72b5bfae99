package gate

import (
	"context"
	"fmt"
	"slices"
	"time"
)

const (
	// downAfter is the number of failures in a row that make a place down.
	downAfter = 3
	// refuseAfter is how long a place is down before new payments are refused. They wait out a shorter outage.
	refuseAfter = 3 * time.Second

	// While a place is down, one harmless call goes out at each probeEvery. An unsent operation risks an unknown outcome, so one goes
	// out at each trialEvery, or at each rareTrialEvery while reads show that the place is unavailable.
	probeEvery     = 2 * time.Second
	trialEvery     = 10 * time.Second
	rareTrialEvery = 5 * time.Minute
	probeTimeout   = 10 * time.Second

	// firstRetrial begins the doubling pauses between failing payouts at a rail whose reads fail too.
	firstRetrial = 45 * time.Second

	// maxRest bounds how long a place stays down although it responds to reads.
	maxRest = 20 * time.Second
	// maxSuspects bounds the payments that a streak of failures remembers.
	maxSuspects = 256
)

// health is a circuit breaker. A read that succeeds does not prove that sends work, so after a failed send it only lets the next
// one out: the streak goes on, and one more failure makes the place down again.
type health struct {
	down bool
	streak
	recoveredAt time.Time
	lastError   string
	lastErrorAt time.Time
}

// streak is a run of failures. The zero value means that the last call got a response.
type streak struct {
	failures int
	// suspects are the payments that have failed. Each counts once, so that one bad payment cannot take its place down.
	suspects []string
	// failedKinds are the kinds of the sends that have failed.
	failedKinds []string

	// The other fields count once the streak has made the place down.
	downSince time.Time
	// restUntil is when a read can first bring the place up, and rest doubles each time that this was premature.
	restUntil time.Time
	rest      time.Duration
	// probedAt, triedAt and invitedAt are when the last harmless call, unsent operation and new payment were let through.
	probedAt, triedAt, invitedAt time.Time
	readsFail                    bool
}

// onTrial reports whether a place that was down responds to reads, but has not yet taken a send. Operators still see it as down, or a
// quiet place that fails every send would raise no alert.
func (h *health) onTrial(now time.Time) bool {
	return !h.downSince.IsZero() && now.Sub(h.lastErrorAt) < rareTrialEvery
}

// trialInterval is short for a kind that has not failed at a rail, because providers serve queries, payouts and prompts separately.
func (h *health) trialInterval(call Call) time.Duration {
	mayWork := call.OnRail && !slices.Contains(h.failedKinds, call.Kind)
	switch {
	case !h.readsFail, mayWork:
		return trialEvery
	case call.Payout:
		return min(firstRetrial+h.triedAt.Sub(h.downSince), rareTrialEvery)
	}
	return rareTrialEvery
}

func (h *health) admits(call Call, now time.Time) bool {
	switch {
	case !h.down:
		return true
	case call.Effect == Begin:
		return now.Sub(h.triedAt) >= h.trialInterval(call)
	}
	return now.Sub(h.probedAt) >= probeEvery
}

func (h *health) noteTrial(effect Effect, now time.Time) {
	switch {
	case !h.down:
	case effect == Begin:
		h.triedAt = now
	default:
		h.probedAt = now
	}
}

func (h *health) succeed(effect Effect, now time.Time) {
	if effect != Read || len(h.failedKinds) == 0 {
		h.streak = streak{}
	}
	h.readsFail = false
	if h.down && !now.Before(h.restUntil) {
		h.down, h.recoveredAt = false, now
	}
}

func (h *health) fail(call Call, response Response, now time.Time) {
	if call.Effect != Read && !slices.Contains(h.failedKinds, call.Kind) {
		h.failedKinds = append(h.failedKinds, call.Kind)
	}
	if response == Failed {
		if slices.Contains(h.suspects, call.Payment) {
			return
		}
		h.suspects = keepLatest(h.suspects, call.Payment, maxSuspects)
	}
	h.failures++
	if h.down || h.failures < downAfter {
		return
	}
	if h.downSince.IsZero() {
		h.downSince = now
	}
	h.rest = min(max(2*h.rest, time.Second), maxRest)
	h.down, h.restUntil = true, now.Add(h.rest)
	h.probedAt, h.triedAt, h.invitedAt = now, now, now
}

// observe updates the health after a call.
func (g *Gate) observe(call Call, response Response, reason string) {
	h, now := &g.health, g.now()
	wasDown := h.down
	switch response {
	case Responded:
		h.succeed(call.Effect, now)
		g.kinds.succeed(call)
	case Withheld:
		h.lastError, h.lastErrorAt = reason, now
	case Failed, Unavailable:
		h.lastError, h.lastErrorAt = reason, now
		if onlyItsKind := g.kinds.fail(call, now); !onlyItsKind {
			h.fail(call, response, now)
		}
	}
	if wasDown && !h.down {
		g.log.Info("a place responds again")
		for _, l := range g.lanes {
			l.window = min(l.running+1, l.slots) // calls from before the outage may still hang
		}
	}
	if !wasDown && h.down {
		g.log.Warn("a place is down, and its payments wait", "error", reason)
		select {
		case g.fell <- struct{}{}:
		default:
		}
	}
}

// Down reports whether the place is down.
func (g *Gate) Down() bool {
	if g == nil {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.health.down
}

// RecoveredSince reports whether the place has come up after a time.
func (g *Gate) RecoveredSince(then time.Time) bool {
	if g == nil {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.health.recoveredAt.After(then)
}

// Refuses reports whether a new payment that needs a call should be refused. Now and then it lets one in, because a place that
// has no working probe and no backlog would otherwise stay down for ever.
func (g *Gate) Refuses(call Call) bool {
	if g == nil {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	h, now := &g.health, g.now()
	if !h.down || now.Sub(h.downSince) < refuseAfter {
		return false
	}
	if h.admits(call, now) && now.Sub(h.invitedAt) >= h.trialInterval(call) {
		h.invitedAt = now
		return false
	}
	return true
}

// Watch probes the place with a read whenever it is down, until ctx ends.
func (g *Gate) Watch(ctx context.Context, probe func(context.Context) Response) {
	for {
		var due <-chan time.Time
		if g.Down() {
			due = time.After(probeEvery)
		}
		select {
		case <-ctx.Done():
			return
		case <-g.fell:
		case <-due:
			g.probe(ctx, probe)
		}
	}
}

func (g *Gate) probe(ctx context.Context, read func(context.Context) Response) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	defer func() {
		if cause := recover(); cause != nil { // an adapter's bug must not end the node
			g.log.Warn("the probe of a place panicked", "panic", fmt.Sprint(cause))
		}
	}()
	response := read(ctx)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.health.readsFail = g.health.down && response == Unavailable
	if response == Responded {
		g.observe(Call{Effect: Read}, response, "")
	}
}
