package executor

import (
	"maps"
	"slices"
	"sync"

	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

// delays are the calls of one delivery that must wait, by their tickets. The zero value has none.
type delays struct {
	mu       sync.Mutex
	byTicket map[string]delay
	// unanswered are the lookups that their places have failed. No gate has held them back, but their payment waits all the same.
	unanswered []delay
}

type delay struct {
	gate.Wait
	at   payment.Place
	call gate.Call
}

func (d *delays) add(at payment.Place, call gate.Call, wait gate.Wait) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byTicket == nil {
		d.byTicket = map[string]delay{}
	}
	d.byTicket[call.Ticket] = delay{Wait: wait, at: at, call: call}
}

func (d *delays) addUnanswered(at payment.Place, call gate.Call) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.unanswered = append(d.unanswered, delay{at: at, call: call})
}

func (d *delays) of(ticket string) (gate.Wait, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	found, ok := d.byTicket[ticket]
	return found.Wait, ok
}

// handBack adds a job that goes back to the engine to the backlogs of the places that it waits for. wait is nil if the job has ended.
func (d *delays) handBack(e *Executor, wait *Wait) {
	if wait == nil || wait.For == 0 {
		return
	}
	for _, held := range slices.AppendSeq(d.unanswered, maps.Values(d.byTicket)) {
		held.For = wait.For
		wait.For = e.gateOf(held.at).Remember(held.call, held.Wait)
		if held.Overloaded && held.call.Lane != laneQuery {
			wait.Overloaded = held.at.String()
		}
	}
}
