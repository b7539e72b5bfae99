package gate

import (
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// level says how much a breaker holds back.
type level int

const (
	wholePlace level = iota
	oneKind          // a kind of call that fails at a rail while others succeed, such as prompts or status queries
	shortage         // what the tenant lacks float or a permission for, at a place that works
)

// policies are the thresholds and the intervals of the breakers. Each trial risks an unknown outcome, or uses up an attempt.
var policies = [...]struct {
	threshold  int           // the failures in a row that open the breaker
	trialEvery time.Duration // between the unsent operations that pass it while it is open
	ttl        time.Duration // closes it after the last failure; another node may have seen a trial succeed
}{
	wholePlace: {threshold: 3, trialEvery: 10 * time.Second, ttl: 5 * time.Minute},
	oneKind:    {threshold: 3, trialEvery: 20 * time.Second, ttl: 5 * time.Minute},
	shortage:   {threshold: 1, trialEvery: 30 * time.Second, ttl: 2 * time.Minute},
}

// The further intervals of an outage.
const (
	refuseAfter    = 3 * time.Second  // new payments wait out a shorter outage
	probeEvery     = 2 * time.Second  // between harmless calls
	probeTimeout   = 10 * time.Second // of each probe
	rareTrialEvery = 5 * time.Minute  // between trials while the probes fail
	firstRetrial   = 45 * time.Second // the same for payouts, doubling up to rareTrialEvery
	maxRest        = 20 * time.Second // how long a place stays open at most although it responds to reads
	oldestFirstFor = 10 * time.Second // how long after a recovery the slots are reserved for the oldest payments
)

type state int

const (
	closed   state = iota // calls pass, and failures are counted
	open                  // only trials pass
	halfOpen              // reads work, so calls pass, unrepeatable ones as trials; a success closes it, and one failure opens it again
)

// breaker is the circuit breaker of one scope.
type breaker struct {
	level    level
	state    state
	failures int
	// openedAt is when it first opened, and failedAt is the last failure. triedAt and invitedAt are when it last let an unsent
	// operation and a new payment through.
	openedAt, failedAt, triedAt, invitedAt time.Time
	// A read can make it half-open only from restUntil on. rest doubles each time that this was premature.
	restUntil time.Time
	rest      time.Duration

	// reason is why calls wait, and from is the least amount that waits.
	reason string
	from   money.Amount
	// othersWork is true once a send of another kind has succeeded during the failures of a kind.
	othersWork bool
	// cautious is true once an unrepeatable call has failed. Only a probe then makes the breaker half-open, its rests are longer, and
	// only a send that gets a response closes it.
	cautious bool
}

// stateAt applies the TTL. A place has none before it is half-open: its probes decide, and a quiet one must be able to go down.
func (b *breaker) stateAt(now time.Time) state {
	expires := b.level != wholePlace || b.state == halfOpen && !b.cautious
	if expires && now.Sub(b.failedAt) >= policies[b.level].ttl {
		*b = breaker{level: b.level, failedAt: b.failedAt, from: b.from}
	}
	return b.state
}

func (b *breaker) close() { *b = breaker{level: b.level} }

// fail counts a failure. A kind opens only while others work, since the failure may otherwise be that of the whole place.
func (b *breaker) fail(now time.Time) {
	before := b.stateAt(now)
	b.failures++
	b.failedAt = now
	if before == open || b.failures < policies[b.level].threshold {
		return
	}
	if b.level == oneKind && !b.othersWork {
		return
	}
	if before == closed {
		b.openedAt = now
	}
	shortest, longest := time.Second, maxRest
	if b.cautious {
		shortest, longest = policies[b.level].trialEvery, rareTrialEvery
	}
	b.rest = min(max(2*b.rest, shortest), longest)
	b.state, b.restUntil, b.triedAt, b.invitedAt = open, now.Add(b.rest), now, now
}

// halfClose follows a read that has succeeded, which does not prove that sends work.
func (b *breaker) halfClose(now time.Time) {
	if b.state == open && !now.Before(b.restUntil) {
		b.state = halfOpen
	}
}
