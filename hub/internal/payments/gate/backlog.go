package gate

import (
	"maps"
	"time"
)

// lateBy is how long after its time a job is still expected. One that has not come by then has ended or gone to another node.
const lateBy = 2 * time.Second

// backlog has the calls whose jobs this node has handed back to the engine. The zero value is empty.
type backlog struct {
	byTicket map[string]waiting
	prunedAt time.Time
}

type waiting struct {
	Call
	queued bool
	due    time.Time
}

// Remember notes that the job of a call waits in the engine for wait.For, whatever the cause.
func (g *Gate) Remember(call Call, wait Wait) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	b, now := &g.backlog, g.now()
	b.prune(now)
	if b.byTicket == nil {
		b.byTicket = map[string]waiting{}
	}
	b.byTicket[call.Ticket] = waiting{Call: call, queued: wait.Queued, due: now.Add(wait.For)}
}

func (b *backlog) remove(ticket string) { delete(b.byTicket, ticket) }

func (b *backlog) prune(now time.Time) {
	if now.Sub(b.prunedAt) < time.Second {
		return
	}
	b.prunedAt = now
	maps.DeleteFunc(b.byTicket, func(_ string, w waiting) bool { return now.Sub(w.due) > lateBy })
}

// queuedBefore counts the calls that wait for a slot of the same lane, and have their turn first.
func (b *backlog) queuedBefore(call Call, now time.Time) (count int) {
	b.prune(now)
	for _, w := range b.byTicket {
		if w.queued && w.Lane == call.Lane && w.goesBefore(call) {
			count++
		}
	}
	return count
}

// summary counts the waiting payments, and finds the oldest.
func (b *backlog) summary(now time.Time) (count int, oldest *Oldest) {
	b.prune(now)
	payments := map[string]bool{}
	for _, w := range b.byTicket {
		payments[w.Payment] = true
		if oldest == nil || w.Accepted.Before(oldest.AcceptedAt) {
			oldest = &Oldest{TransactionID: w.Payment, AcceptedAt: w.Accepted.UTC()}
		}
	}
	return len(payments), oldest
}
