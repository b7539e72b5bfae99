// Package gate stands between the executor and one place, which is a tenant's account system or rail. It decides whether a call may
// go out now, from the calls that are running and from how the earlier ones ended:
//
//	slot, wait := g.Enter(ctx, call)
//	if wait != nil {
//		g.Remember(call, *wait) // the job goes back to the engine, and nothing was sent
//		return
//	}
//	slot.Leave(send())
//
// A gate holds no work and decides nothing about money. It has what one node has seen, and a restart loses only its pace.
// It is safe for concurrent use, and a nil gate admits every call.
package gate

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// Call describes a request that is about to go to a place.
type Call struct {
	// Payment is the payment's id, and Ticket names the call across the deliveries of its job.
	Payment, Ticket string
	// Lane names the slots that the call shares with others, such as all holds. Completions therefore never wait behind new work.
	Lane   string
	Effect Effect
	OnRail bool
	// accounts are set by OnAccounts.
	accounts []string
	// Accepted is when the payment was accepted. A live payment goes before one that yields, and then the oldest goes first.
	Accepted time.Time
	Yields   bool
	// Kind and Amount are what a shortage or a partial outage can hold back.
	Kind   string
	Amount money.Amount
	// Invited is true if the call has had its turn, possibly on another node. It is admitted even if no slot is free.
	Invited bool
	// NoLinger is true if a crash would leave the outcome unknown, so that the call must not wait in memory.
	NoLinger bool
	// Payout is true if the call sends money out. Unlike a prompt, a payout without a response rarely needs an operator.
	Payout bool
	// AccountLookup is true for the lookup of a leg at an account system.
	AccountLookup bool
	// Unrepeatable is true for a credit that can be neither queried nor repeated, so that each failure needs an operator.
	Unrepeatable bool
}

func (c Call) isQuery() bool { return c.Effect == Read && c.Kind != lookups }

// Effect says what a call risks if its place fails.
type Effect int

// The effects.
const (
	Read   Effect = iota // moves no money
	Repeat               // sends what has to be sent anyway: a completion, or a request under its idempotency key
	Begin                // sends an operation that could still expire or take another rail
)

// Wait is why a call may not go out now.
type Wait struct {
	Reason string
	// Queued is true if the place works and is busy. For is then the estimated time until the call's turn.
	Queued bool
	For    time.Duration
	// Shortage is true if the tenant lacks the float or a permission at a place that works.
	Shortage bool
	// Overloaded is true if so many live payments are queued that new ones should be shed.
	Overloaded bool
}

// Gate is the queue and the health of one place.
type Gate struct {
	slots int
	now   func() time.Time
	log   *slog.Logger
	// fell wakes Watch when the place goes down.
	fell chan struct{}

	mu      sync.Mutex
	lanes   map[string]*lane
	kept    map[string]*Slot // by ticket
	backlog backlog
	claims  claims
	health  health
	relief  relief
	meter   meter
}

// New returns a gate whose lanes have so many slots each.
func New(slots int, now func() time.Time, log *slog.Logger) *Gate {
	return &Gate{
		slots: slots, now: now, log: log, fell: make(chan struct{}, 1), lanes: map[string]*lane{}, kept: map[string]*Slot{}, claims: claims{},
		health: health{narrow: map[scope]*breaker{}, failing: map[string]bool{}}, relief: relief{suspicions: map[string]suspicion{}},
	}
}

// locked runs a function under the gate's lock, unless the gate is nil.
func (g *Gate) locked(do func(now time.Time)) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	do(g.now())
}

// holds evaluates a condition under the gate's lock. None holds for a nil gate.
func (g *Gate) holds(condition func(now time.Time) bool) (result bool) {
	g.locked(func(now time.Time) { result = condition(now) })
	return result
}

// Enter takes a slot for a call, or returns why the call must wait. It blocks for at most a quarter of a second.
func (g *Gate) Enter(ctx context.Context, call Call) (*Slot, *Wait) {
	if g == nil {
		return nil, nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.backlog.remove(call.Ticket)
	l := g.lane(call)
	if kept := g.kept[call.Ticket]; kept != nil {
		delete(g.kept, call.Ticket)
		return &Slot{gate: g, lane: kept.lane, call: call, entered: kept.entered, began: g.now()}, nil
	}
	if call.Invited {
		return g.take(l, call), nil
	}
	if wait := g.health.obstacle(call, g.now()); wait != nil {
		return nil, wait
	}
	if len(l.line) == 0 && g.hasRoom(l, call) {
		return g.take(l, call), nil
	}
	if !call.NoLinger && g.queueWait(l, call).For <= linger {
		if slot := g.linger(ctx, l, call); slot != nil {
			return slot, nil
		}
	}
	return nil, g.queueWait(l, call)
}

// Hinders reports whether a partial outage, a shortage or the last balance stands against a call, even if it could go out as a trial.
func (g *Gate) Hinders(call Call) bool {
	return g.Lacks(call.Amount) || g.holds(func(now time.Time) bool {
		return slices.ContainsFunc(g.health.opposing(call, now), func(b *breaker) bool { return b.level != wholePlace })
	})
}

func (g *Gate) take(l *lane, call Call) *Slot {
	now := g.now()
	g.health.noteTrial(call, now)
	if l.running == 0 {
		l.moved = now
	}
	l.running++
	return &Slot{gate: g, lane: l, call: call, entered: now, began: now}
}

// Slot is the permission for one call. Exactly one of its methods must be called. A nil slot is that of a nil gate.
type Slot struct {
	gate           *Gate
	lane           *lane
	call           Call
	entered, began time.Time
}

// Response says what a call has shown about its place.
type Response int

// The responses.
const (
	// NoEvidence says nothing about the place, for example because no request was made.
	NoEvidence Response = iota
	// Withheld means that no request was made, for a reason that operators need to see.
	Withheld
	// Responded includes a rejection.
	Responded
	// Throttled means that a rate limit has held the request back.
	Throttled
	// Contended means that other writes to its accounts have held the request back.
	Contended
	// Failed means that there was no usable response. The cause may be this one payment.
	Failed
	// Unavailable means that the connection, the credentials or the place as a whole has failed.
	Unavailable
)

// Leave ends the call. reason explains a failure to operators.
func (s *Slot) Leave(response Response, reason string) {
	if s == nil {
		return
	}
	g := s.gate
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.now()
	g.claims.note(s.call, response, now)
	if response == Contended && s.call.narrow() { // a wider lane has the calls of other accounts too, and keeps its pace
		response = Throttled
	}
	s.lane.adapt(response, s.entered, now)
	g.meter.add(response, now.Sub(s.began))
	g.observe(s.call, response, reason)
	g.release(s.lane)
}

// Cancel gives the slot back without a call.
func (s *Slot) Cancel() {
	if s == nil {
		return
	}
	s.gate.mu.Lock()
	defer s.gate.mu.Unlock()
	s.gate.release(s.lane)
}

// keepFor is how long a slot waits for the next delivery of its job, which may go to another node.
const keepFor = 2 * time.Second

// Keep reserves the slot for the next Enter with the same ticket.
func (s *Slot) Keep() {
	if s == nil {
		return
	}
	g, ticket := s.gate, s.call.Ticket
	g.mu.Lock()
	defer g.mu.Unlock()
	if other := g.kept[ticket]; other != nil { // two deliveries of one job have overlapped
		g.release(other.lane)
	}
	g.kept[ticket] = s
	time.AfterFunc(keepFor, func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		if g.kept[ticket] == s {
			delete(g.kept, ticket)
			g.release(s.lane)
		}
	})
}
