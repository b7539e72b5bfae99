package gate

import (
	"maps"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// relief is what can end a shortage.
type relief struct {
	// liftedAt is when a success or an operator last ended one.
	liftedAt time.Time
	// float is the last balance, and toppedUpAt is when that last rose.
	float      money.Amount
	toppedUpAt time.Time
	// suspicions are by kind.
	suspicions map[string]suspicion
}

// suspicion is a streak of rejections that the last balance does not explain.
type suspicion struct {
	count int
	least money.Amount
}

// suspicionThreshold is the streak that shows a debit cap or an outdated balance. A shorter one may be that of a few full wallets.
const suspicionThreshold = 3

func atLeast(amount, bound money.Amount) bool {
	return bound.Minor == 0 || amount.Currency == bound.Currency && amount.Minor >= bound.Minor
}

// HoldBack notes that the place has rejected an operation, which was sent at a time, for a cause that applies to all of its kind
// from an amount on. The zero amount covers all.
func (g *Gate) HoldBack(kind string, from money.Amount, sent time.Time, reason string) {
	g.locked(func(now time.Time) {
		g.health.lastError, g.health.lastErrorAt = reason, now
		if sent.Before(g.relief.liftedAt) {
			return
		}
		b := g.health.breaker(shortage, kind)
		if b.stateAt(now) == closed || !atLeast(from, b.from) {
			b.from = from
		}
		b.fail(now)
		b.reason, b.triedAt = reason, now
	})
}

// Covers reports whether the last balance is known to be at least an amount.
func (g *Gate) Covers(amount money.Amount) bool {
	return g.holds(func(time.Time) bool { return amount.IsPositive() && atLeast(g.relief.float, amount) })
}

// Suspect is HoldBack for a shortage that the last balance contradicts. It holds others back only after a streak without a success.
// Call it once for each payment.
func (g *Gate) Suspect(kind string, amount money.Amount, sent time.Time, reason string) {
	var streak suspicion
	g.locked(func(time.Time) {
		streak = g.relief.suspicions[kind]
		if streak.count == 0 || !atLeast(amount, streak.least) {
			streak.least = amount
		}
		streak.count++
		g.relief.suspicions[kind] = streak
	})
	if streak.count < suspicionThreshold {
		g.NoteError(reason) // The balance is then read more often.
		return
	}
	g.HoldBack(kind, streak.least, sent, reason)
}

// Shortfall describes the operations that wait for a shortage to end.
type Shortfall struct {
	Amounts []money.Amount
	// Since and Reason are those of the oldest payment.
	Since  time.Time
	Reason string
}

// Shortfall returns what this node has seen waiting.
func (g *Gate) Shortfall() (s Shortfall) {
	g.locked(func(now time.Time) {
		g.backlog.prune(now)
		for _, w := range g.backlog.byTicket {
			if w.shortage == "" {
				continue
			}
			if len(s.Amounts) == 0 || w.Accepted.Before(s.Since) {
				s.Since, s.Reason = w.Accepted, w.shortage
			}
			s.Amounts = append(s.Amounts, w.Amount)
		}
	})
	return s
}

// Executed notes that the place has executed an operation, which was sent at a time. That ends a shortage which covered it.
func (g *Gate) Executed(kind string, amount money.Amount, sent time.Time) {
	g.locked(func(now time.Time) {
		if atLeast(amount, g.relief.suspicions[kind].least) {
			delete(g.relief.suspicions, kind)
		}
		b := g.health.breaker(shortage, kind)
		rejected := !b.failedAt.IsZero() // even past the TTL, its payouts wait for this news
		if rejected && sent.After(b.failedAt) && atLeast(amount, b.from) {
			b.close()
			g.relief.liftedAt = now
		}
	})
}

// Resumed notes that an operator has resumed the place at a time, which ends all shortages.
func (g *Gate) Resumed(at time.Time) {
	g.locked(func(time.Time) {
		if at.After(g.relief.liftedAt) {
			maps.DeleteFunc(g.health.narrow, func(s scope, _ *breaker) bool { return s.level == shortage })
			clear(g.relief.suspicions)
			g.relief.liftedAt = at
		}
	})
}

// SetFloat notes the tenant's balance at the place. After a top-up, only what still does not fit is held back.
func (g *Gate) SetFloat(float money.Amount) {
	g.locked(func(now time.Time) {
		rose := float.Minor > g.relief.float.Minor
		g.relief.float = float
		if !rose {
			return
		}
		g.relief.toppedUpAt = now
		for _, b := range g.health.narrow {
			if b.from.IsPositive() && atLeast(float, b.from) {
				b.from.Minor = float.Minor + 1
			}
		}
	})
}

// RelievedSince reports whether an operation that was rejected at a time has a new chance. needs is the float that it lacked, and the
// zero value if it lacked something else.
func (g *Gate) RelievedSince(rejected time.Time, needs money.Amount) bool {
	return g.holds(func(time.Time) bool {
		fits := needs.IsPositive() && atLeast(g.relief.float, needs)
		return g.relief.liftedAt.After(rejected) || fits && g.relief.toppedUpAt.After(rejected)
	})
}

// Lacks reports whether the last balance is known to be below an amount.
func (g *Gate) Lacks(amount money.Amount) bool {
	return g.holds(func(time.Time) bool {
		float := g.relief.float
		return amount.IsPositive() && float.Currency == amount.Currency && float.Minor < amount.Minor
	})
}
