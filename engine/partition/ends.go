package partition

import (
	"sync"

	"github.com/payhub/payhub/engine/record"
)

// milestone is the end of a process instance, or the next entry of its journal.
type milestone struct {
	instance int64
	entry    bool
}

// ends are the milestones that lookups wait for.
type ends struct {
	mu sync.Mutex
	of map[milestone]*end
}

// end is what those share who wait for one instance.
type end struct {
	came    chan struct{} // closed when it has ended, or when this node no longer knows
	waiting int
}

// await registers a waiter for a milestone. It is called between two decisions, so that none falls in between.
func (e *ends) await(m milestone) *end {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.of == nil {
		e.of = map[milestone]*end{}
	}
	awaited := e.of[m]
	if awaited == nil {
		awaited = &end{came: make(chan struct{})}
		e.of[m] = awaited
	}
	awaited.waiting++
	return awaited
}

// leave forgets an instance that nobody waits for any more.
func (e *ends) leave(m milestone, awaited *end) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if awaited.waiting--; awaited.waiting == 0 && e.of[m] == awaited {
		delete(e.of, m)
	}
}

// note wakes the waiters for the milestones that a decision has reached.
func (e *ends) note(records []record.Record) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.of) == 0 {
		return
	}
	for i := range records {
		reached := milestoneOf(&records[i])
		if awaited := e.of[reached]; awaited != nil {
			close(awaited.came)
			delete(e.of, reached)
		}
	}
}

// milestoneOf is zero for most records.
func milestoneOf(r *record.Record) milestone {
	if r.Type != record.Event {
		return milestone{}
	}
	switch v := r.Value.(type) {
	case *record.Journal:
		return milestone{instance: r.Key, entry: true}
	case *record.ProcessInstance:
		ended := r.Intent == record.ElementCompleted || r.Intent == record.ElementTerminated
		if ended && v.ProcessInstanceKey == r.Key {
			return milestone{instance: r.Key}
		}
	}
	return milestone{}
}

// all has everybody look again, since this node no longer decides.
func (e *ends) all() {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, awaited := range e.of {
		close(awaited.came)
	}
	clear(e.of)
}
