// Package limit keeps connectors from overrunning what they call: a rate, a bulkhead and a circuit breaker for each
// target and tenant. It never lets a worker sleep: what may not go out now is [sdk.Busy], and the engine hands the job
// out again later, at no cost of a retry.
package limit

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/payhub/payhub/connectors/sdk"
)

// Limits are those of one target for one tenant. The zero of each is no limit.
type Limits struct {
	PerSecond  float64 // calls that begin, in the long run
	Burst      int     // calls that may begin at once; default 1
	Concurrent int     // calls under way

	Failures int           // so many failures in a row open the breaker
	Cooldown time.Duration // then it stays open for so long, and lets one call through to see; default 10 s
}

// Target is whom a call goes to, for whom.
type Target struct{ Name, Tenant string }

// Set holds the limits of all targets. It is safe for use by many goroutines.
type Set struct {
	limits func(Target) Limits
	now    func() time.Time
	mu     sync.Mutex
	gates  map[Target]*gate
}

// Option sets something of a Set.
type Option func(*Set)

// Clock sets the clock of rates and breakers; default time.Now.
func Clock(now func() time.Time) Option { return func(s *Set) { s.now = now } }

// New makes a Set; limits says those of a target and is asked once for each.
func New(limits func(Target) Limits, options ...Option) *Set {
	s := &Set{limits: limits, now: time.Now, gates: map[Target]*gate{}}
	for _, o := range options {
		o(s)
	}
	return s
}

// Same gives every target and tenant the same limits, each its own.
func Same(l Limits) func(Target) Limits { return func(Target) Limits { return l } }

// Why a call may not go out now.
var (
	ErrRate     = errors.New("the rate limit is reached")
	ErrBulkhead = errors.New("the bulkhead is full")
	ErrOpen     = errors.New("the circuit breaker is open")
)

// placePause is when a place is likely to be free again.
const placePause = 100 * time.Millisecond

// Enter asks for a place. The error is a *sdk.Busy that wraps ErrRate, ErrBulkhead or ErrOpen and says when to come
// again; nothing may be sent then. Else leave must be called once at the end of the call: with true when the target
// could be reached and was able to answer, be it a refusal.
func (s *Set) Enter(t Target) (leave func(answered bool), err error) { return s.enter(t, false) }

// enter is Enter; with begun the call is part of work that the rate has let begin.
func (s *Set) enter(t Target, begun bool) (leave func(answered bool), err error) {
	g := s.gate(t)
	after, why := g.enter(s.now(), begun)
	if why != nil {
		return nil, &sdk.Busy{After: after, Cause: fmt.Errorf("%s for tenant %q: %w", t.Name, t.Tenant, why)}
	}
	var once sync.Once
	return func(answered bool) { once.Do(func() { g.leave(answered, s.now()) }) }, nil
}

func (s *Set) gate(t Target) *gate {
	s.mu.Lock()
	defer s.mu.Unlock()
	if g := s.gates[t]; g != nil {
		return g
	}
	l := s.limits(t)
	if l.Cooldown <= 0 {
		l.Cooldown = 10 * time.Second
	}
	g := &gate{Limits: l}
	if l.PerSecond > 0 {
		g.rate = rate.NewLimiter(rate.Limit(l.PerSecond), max(l.Burst, 1))
	}
	s.gates[t] = g
	return g
}

// gate is what one target's calls go through.
type gate struct {
	Limits
	mu       sync.Mutex
	rate     *rate.Limiter
	running  int
	failures int       // in a row
	until    time.Time // when an open breaker lets one call through
	probing  bool      // that call is under way
}

// enter takes a place, or says when to come again and why.
func (g *gate) enter(now time.Time, begun bool) (after time.Duration, why error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	open := g.Failures > 0 && g.failures >= g.Failures
	switch {
	case open && now.Before(g.until):
		return g.until.Sub(now), ErrOpen
	case open && g.probing:
		return placePause, ErrOpen
	case g.Concurrent > 0 && g.running >= g.Concurrent:
		return placePause, ErrBulkhead
	}
	if g.rate != nil {
		if r := g.rate.ReserveN(now, 1); !begun && r.DelayFrom(now) > 0 {
			after := r.DelayFrom(now)
			r.CancelAt(now)
			return after, ErrRate
		}
	}
	g.running++
	g.probing = open
	return 0, nil
}

// leave gives the place back and tells the breaker.
func (g *gate) leave(answered bool, now time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.running--
	g.probing = false
	if answered {
		g.failures = 0
		return
	}
	if g.failures++; g.Failures > 0 && g.failures >= g.Failures {
		g.until = now.Add(g.Cooldown)
	}
}
