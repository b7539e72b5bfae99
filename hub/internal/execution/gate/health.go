package gate

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"
)

// maxSuspects bounds the payments that a streak of failures remembers.
const maxSuspects = 256

// lookups is the kind of the reads that come before a send. Queries have kinds of their own.
const lookups = ""

// health has the breakers of a place, and the evidence that drives them.
type health struct {
	place  breaker
	narrow map[scope]*breaker
	// suspects are the payments that have failed in the place's streak. Each counts once, so that one bad payment cannot take it down.
	suspects []string
	// failing has the lookups and the kinds of send that have failed in the streak, or whose trial has not succeeded yet.
	failing    map[string]bool
	probesFail bool

	probedAt, recoveredAt, lastErrorAt time.Time
	lastError                          string
}

type scope struct {
	level level
	kind  string
}

func (h *health) breaker(l level, kind string) *breaker {
	s := scope{l, kind}
	if h.narrow[s] == nil {
		h.narrow[s] = &breaker{level: l}
	}
	return h.narrow[s]
}

// onProbation reports whether a call is unrepeatable, and its place has not proved that it works again.
func (h *health) onProbation(call Call, now time.Time) bool {
	return call.Unrepeatable && h.place.stateAt(now) != closed
}

// opposing returns the breakers that hold a call back, the widest first. Only that of the place holds back more than unsent operations.
func (h *health) opposing(call Call, now time.Time) (found []*breaker) {
	if h.place.state == open && !h.exempts(call) || h.onProbation(call, now) {
		found = append(found, &h.place)
	}
	for _, l := range []level{oneKind, shortage} {
		b := h.breaker(l, call.Kind)
		if call.Effect == Begin && b.stateAt(now) == open && atLeast(call.Amount, b.from) {
			found = append(found, b)
		}
	}
	return found
}

// exempts reports whether a call is a lookup at an account system that has failed only in other calls. It must not wait, because the
// payer's phone number could go to another customer meanwhile.
func (h *health) exempts(call Call) bool {
	return call.AccountLookup && !h.failing[lookups] && !h.probesFail
}

// trialInterval stays short for a kind that has not failed at a rail, because providers serve queries, payouts and prompts separately.
// No kind gets past lookups that fail.
func (h *health) trialInterval(b *breaker, call Call) time.Duration {
	mayWork := call.OnRail && !h.failing[call.Kind] && !h.failing[lookups]
	switch {
	case b.level != wholePlace, !h.probesFail, mayWork:
		return policies[b.level].trialEvery
	case call.Payout:
		return min(firstRetrial+b.triedAt.Sub(b.openedAt), rareTrialEvery)
	}
	return rareTrialEvery
}

// trialIsDue reports whether an opposing breaker lets a call through.
func (h *health) trialIsDue(b *breaker, call Call, now time.Time) bool {
	if call.Unrepeatable {
		return b.state == halfOpen && now.Sub(b.triedAt) >= b.rest
	}
	if call.Effect != Begin {
		return now.Sub(h.probedAt) >= probeEvery
	}
	return now.Sub(b.triedAt) >= h.trialInterval(b, call)
}

// obstacle returns what holds a call back even if a slot is free; nil if nothing does.
func (h *health) obstacle(call Call, now time.Time) *Wait {
	for _, b := range h.opposing(call, now) {
		if !h.trialIsDue(b, call, now) {
			return &Wait{Reason: b.reason, Shortage: b.level == shortage}
		}
	}
	return nil
}

// noteTrial presumes that a trial fails, so that no further ones follow while it hangs.
func (h *health) noteTrial(call Call, now time.Time) {
	for _, b := range h.opposing(call, now) {
		if call.Effect == Begin || call.Unrepeatable {
			b.triedAt = now
		} else {
			h.probedAt = now
		}
		if b.level == wholePlace && !call.isQuery() {
			h.failing[call.Kind] = true
		}
	}
}

func (h *health) succeed(call Call, now time.Time) {
	h.probesFail = false
	h.breaker(oneKind, call.Kind).close()
	delete(h.failing, lookups)
	if call.Effect != Read {
		h.tellOthers(call.Kind, true)
		clear(h.failing)
	}
	if len(h.failing) > 0 {
		h.place.halfClose(now)
		return
	}
	h.place.close()
	h.suspects = nil
}

func (h *health) tellOthers(kind string, works bool) {
	for s, b := range h.narrow {
		if s.kind != kind && b.failures > 0 {
			b.othersWork = works
		}
	}
}

func (h *health) fail(call Call, response Response, reason string, now time.Time) {
	// An account system can always give the outcome of a request, so its kinds need no breakers.
	if call.OnRail && call.Kind != lookups {
		b := h.breaker(oneKind, call.Kind)
		if call.Effect != Repeat { // the copies of one bad request must not hold back its kind
			b.fail(now)
		}
		if call.Effect == Begin && b.failures == policies[oneKind].threshold { // the outage may have spread to the whole place
			h.tellOthers(call.Kind, false)
		}
		b.reason = "it is down for the operation " + call.Kind + ": " + reason
		if b.stateAt(now) == open && b.othersWork {
			return
		}
	}
	if !call.isQuery() {
		h.failing[call.Kind] = true
	}
	h.place.cautious = h.place.cautious || call.Unrepeatable
	switch {
	case response == Unavailable, call.Unrepeatable:
		h.place.fail(now)
	case slices.Contains(h.suspects, call.Payment):
		h.place.failedAt = now
	default:
		h.suspects = keepLatest(h.suspects, call.Payment, maxSuspects)
		h.place.fail(now)
	}
	h.place.reason = "it is down: " + reason
}

// observe updates the health after a call.
func (g *Gate) observe(call Call, response Response, reason string) {
	h, now := &g.health, g.now()
	wasDown := h.place.state == open
	switch response {
	case Responded:
		switch {
		case wasDown && h.exempts(call): // Only the paced probes may end an outage.
		case wasDown && h.place.cautious && call.AccountLookup: // An adapter may respond to a lookup without its system.
			delete(h.failing, lookups)
		default:
			h.succeed(call, now)
		}
	case NoEvidence:
		if call.Kind == lookups { // the rail has none
			delete(h.failing, lookups)
		}
	case Withheld:
		h.lastError, h.lastErrorAt = reason, now
	case Failed, Unavailable:
		h.lastError, h.lastErrorAt = reason, now
		h.fail(call, response, reason, now)
	}
	switch down := h.place.state == open; {
	case wasDown && !down:
		g.log.Info("a place responds again")
		h.recoveredAt = now
		for _, l := range g.lanes {
			l.window = min(l.running+1, l.slots) // calls from before the outage may still hang
		}
	case down && !wasDown:
		g.log.Warn("a place is down, and its payments wait; payhub place list has the cause") // That may be a counterpart's text.
		h.probedAt = now
		select {
		case g.fell <- struct{}{}:
		default:
		}
	}
}

// Down reports whether the place is down.
func (g *Gate) Down() bool {
	return g.holds(func(time.Time) bool { return g.health.place.state == open })
}

// RecoveredSince reports whether the place has come up after a time.
func (g *Gate) RecoveredSince(then time.Time) bool {
	return g.holds(func(time.Time) bool { return g.health.recoveredAt.After(then) })
}

// Refuses reports whether a new payment that needs a call should be refused. Now and then it lets one in, because a place that
// has no working probe and no backlog would otherwise stay down for ever. A payout can wait for its kind, and a collection cannot.
func (g *Gate) Refuses(call Call) bool {
	return g.holds(func(now time.Time) bool {
		h := &g.health
		for _, b := range h.opposing(call, now) {
			canWait := b.level == shortage || b.level == oneKind && call.Payout
			if canWait || now.Sub(b.openedAt) < refuseAfter {
				continue
			}
			if !h.trialIsDue(b, call, now) || now.Sub(b.invitedAt) < h.trialInterval(b, call) {
				return true
			}
			b.invitedAt = now
		}
		return false
	})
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
			response := runProbe(ctx, probe, g.log)
			g.locked(func(time.Time) {
				g.health.probesFail = g.health.place.state == open && response == Unavailable
				if response == Responded {
					g.observe(Call{Effect: Read}, response, "")
				}
			})
		}
	}
}

func runProbe(ctx context.Context, probe func(context.Context) Response, log *slog.Logger) Response {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	defer func() {
		if cause := recover(); cause != nil { // an adapter's bug must not end the node
			log.Warn("the probe of a place panicked", "panic", fmt.Sprint(cause))
		}
	}()
	return probe(ctx)
}
