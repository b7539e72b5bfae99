package gate

import (
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

const (
	// shortageTrialEvery is how often one operation is sent although a shortage covers it.
	shortageTrialEvery = 30 * time.Second
	// shortageTTL ends a shortage that no rejection has renewed. Another node may have seen its trial succeed.
	shortageTTL = 2 * time.Minute
)

// shortages are what the tenant lacks at a place that works, such as float or a permission.
type shortages struct {
	byKind map[string]*shortage
	// liftedAt is when a success or an operator last ended a shortage.
	liftedAt time.Time
	// float is the last balance, and toppedUpAt is when that last rose.
	float      money.Amount
	toppedUpAt time.Time
}

// shortage holds back the operations of one kind from an amount on. If that is the zero value, it holds back all of them.
type shortage struct {
	from                  money.Amount
	reason                string
	rejectedAt, nextTrial time.Time
}

func atLeast(amount, bound money.Amount) bool {
	return bound.Minor == 0 || amount.Currency == bound.Currency && amount.Minor >= bound.Minor
}

func (s *shortages) covering(call Call, now time.Time) *shortage {
	found := s.byKind[call.Kind]
	if found == nil || now.Sub(found.rejectedAt) > shortageTTL {
		return nil
	}
	if call.Effect != Begin || !atLeast(call.Amount, found.from) {
		return nil
	}
	return found
}

// HoldBack notes that the place has rejected an operation, which was sent at a time, for a cause that applies to all of its kind
// from an amount on.
func (g *Gate) HoldBack(kind string, from money.Amount, sent time.Time, reason string) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	s, now := &g.shortages, g.now()
	g.health.lastError, g.health.lastErrorAt = reason, now
	if sent.Before(s.liftedAt) {
		return
	}
	if wider := s.covering(Call{Effect: Begin, Kind: kind, Amount: from}, now); wider != nil {
		from = wider.from
	}
	s.byKind[kind] = &shortage{from: from, reason: reason, rejectedAt: now, nextTrial: now.Add(shortageTrialEvery)}
}

// Executed notes that the place has executed an operation, which was sent at a time. That ends a shortage which covered it.
func (g *Gate) Executed(kind string, amount money.Amount, sent time.Time) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	s := &g.shortages
	found := s.byKind[kind]
	if found != nil && sent.After(found.rejectedAt) && atLeast(amount, found.from) {
		delete(s.byKind, kind)
		s.liftedAt = g.now()
	}
}

// Resumed notes that an operator has resumed the place at a time, which ends all shortages.
func (g *Gate) Resumed(at time.Time) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if s := &g.shortages; at.After(s.liftedAt) {
		clear(s.byKind)
		s.liftedAt = at
	}
}

// SetFloat notes the tenant's balance at the place. After a top-up, only what still does not fit is held back.
func (g *Gate) SetFloat(float money.Amount) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	s := &g.shortages
	rose := float.Minor > s.float.Minor
	s.float = float
	if !rose {
		return
	}
	s.toppedUpAt = g.now()
	for _, found := range s.byKind {
		if found.from.IsPositive() && atLeast(float, found.from) {
			found.from.Minor = float.Minor + 1
		}
	}
}

// RelievedSince reports whether an operation that was rejected at a time has a new chance. needs is the float that it lacked, and the
// zero value if it lacked something else.
func (g *Gate) RelievedSince(rejected time.Time, needs money.Amount) bool {
	if g == nil {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	s := &g.shortages
	fits := needs.IsPositive() && atLeast(s.float, needs)
	return s.liftedAt.After(rejected) || fits && s.toppedUpAt.After(rejected)
}

// Lacks reports whether the last balance is known to be below an amount.
func (g *Gate) Lacks(amount money.Amount) bool {
	if g == nil {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	float := g.shortages.float
	return amount.IsPositive() && float.Currency == amount.Currency && float.Minor < amount.Minor
}
