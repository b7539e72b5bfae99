// Package pace lets a crowd of unattended payments begin a few at a time, so that live payments get past it.
//
// Scheduled payments and agreements often fall due in the same second. Begun together, they would fill the workers' queues, and the hub
// would shed every new payment until they had ended.
package pace

import (
	"maps"
	"sync"
	"time"
)

const (
	// window is how many payments of a tenant a node has in flight. A live payment waits behind at most these.
	window = 16
	// Hold is the longest that a payment keeps its slot. One that takes longer waits for a rail or a person, and needs no CPU.
	Hold = time.Second
	// maxWait bounds a wait, because the pace that it is based on may be outdated.
	maxWait = 5 * time.Minute
	// wakeGap separates the wake-ups of payments with one due time. Even a job that is only handed back delays the live ones behind it.
	wakeGap = 2 * time.Millisecond
)

// Pacer has what one node has seen, and a restart loses only its pace. It is safe for concurrent use. A nil Pacer holds nothing back.
type Pacer struct {
	now func() time.Time

	mu      sync.Mutex
	tenants map[string]*queue
	// dueTogether counts the payments that wait for each due time, in ms since the epoch.
	dueTogether map[int64]int
}

type queue struct {
	inFlight int
	// took is the smoothed time for which a payment keeps its slot. lastTurn is the latest time that was given to a waiting one.
	took     time.Duration
	lastTurn time.Time
}

// New returns a pacer without payments.
func New(now func() time.Time) *Pacer {
	return &Pacer{now: now, tenants: map[string]*queue{}, dueTogether: map[int64]int{}}
}

// Enter takes a slot, which leave frees. If there is none, leave is nil, and the payment tries again after wait.
func (p *Pacer) Enter(tenant string) (leave func(), wait time.Duration) {
	if p == nil {
		return func() {}, 0
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	q, now := p.tenants[tenant], p.now()
	if q == nil {
		q = &queue{took: Hold / 10}
		p.tenants[tenant] = q
	}
	if q.inFlight >= window {
		// The payments come back at the rate at which slots get free, so few of them are handed back twice.
		wait = min(max(q.lastTurn.Sub(now), 0)+max(q.took/window, time.Millisecond), maxWait)
		q.lastTurn = now.Add(wait)
		return nil, wait
	}
	q.inFlight++
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		q.inFlight--
		q.took += (p.now().Sub(now) - q.took) / window
	}, 0
}

// Stagger returns how long after its due time a payment is to wake up. The first ones of each due time are not delayed.
func (p *Pacer) Stagger(dueAt int64) time.Duration {
	const maxDueTimes = 10_000
	if p == nil {
		return 0
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.dueTogether) >= maxDueTimes {
		maps.DeleteFunc(p.dueTogether, func(_ int64, count int) bool { return count <= window })
	}
	p.dueTogether[dueAt]++
	return min(time.Duration(max(p.dueTogether[dueAt]-window, 0))*wakeGap, maxWait)
}
