package gate

import (
	"cmp"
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
	// shortage is the reason of a wait for one.
	shortage string
}

// Remember notes that the job of a call waits in the engine, whatever the cause, and returns for how long: wait.For at most.
// Nothing wakes a job when its place recovers. So the calls of an outage form a queue, whose oldest look most often.
func (g *Gate) Remember(call Call, wait Wait) time.Duration {
	g.locked(func(now time.Time) {
		b := &g.backlog
		b.prune(now)
		b.remove(call.Ticket)
		if g.health.place.state == open && !wait.Queued && !call.isQuery() {
			wait.Queued = true
			wait.For = min(wait.For, time.Duration(b.queuedBefore(call, now)+1)*probeEvery)
		}
		if b.byTicket == nil {
			b.byTicket = map[string]waiting{}
		}
		w := waiting{Call: call, queued: wait.Queued, due: now.Add(wait.For)}
		if wait.Shortage {
			w.shortage = cmp.Or(wait.Reason, "the provider gave no reason")
		}
		b.byTicket[call.Ticket] = w
	})
	return wait.For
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
