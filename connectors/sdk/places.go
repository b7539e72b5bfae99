package sdk

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// places are those of a handler's jobs, shared among what the jobs call. One of these may have as many as it leaves free: one that hangs
// takes half of them, two take a third each, and there is always room for others.
//
// While a target answers, jobs that find no place wait for it where they are. So the engine sees that workers have no room, and fewer payments
// are taken. But waiting jobs are in the way of others: they must not do it for a target that is slow or has stopped answering. Its jobs go back
// to the engine, each for as long as it will take until those before it are done, or at least as long again as nothing was heard.
type places struct {
	all     int
	mu      sync.Mutex
	taken   int
	targets map[string]*target
	waiting []*turn // oldest first
}

// target is something that jobs call.
type target struct {
	running, waiting int
	took             time.Duration // by a job, smoothed
	moved            time.Time     // when a job last ended, or the first of those that run began
	next             time.Time     // when the last job that was put back comes again
}

// turn is a job that waits for a place.
type turn struct {
	*target
	came chan struct{}
}

const (
	// patience is how long a job waits for a place where it is. It is less than the time after which payments are refused (hub.jobWait).
	patience = 250 * time.Millisecond
	// longestAway is how long a job is put back at most.
	longestAway = 10 * time.Second
	// mostTargets are remembered; of more, those that nothing is known of but that they are idle are forgotten.
	mostTargets = 1000
)

func newPlaces(all int) *places { return &places{all: all, targets: map[string]*target{}} }

// begin takes a place for a job that calls what is named; end gives it back. The error is a *Busy: nothing may be sent.
func (p *places) begin(ctx context.Context, name string) (end func(), err error) {
	p.mu.Lock()
	t, now := p.target(name), time.Now()
	if t.waiting == 0 && p.room(t) {
		p.start(t, now)
		p.mu.Unlock()
		return p.ending(t, now), nil
	}
	if t.silence(now) > patience || t.turnAfter(t.waiting+1) > patience {
		defer p.mu.Unlock()
		return nil, t.putBack(name, now)
	}
	own := &turn{t, make(chan struct{})}
	p.waiting = append(p.waiting, own)
	t.waiting++
	p.mu.Unlock()

	timer := time.NewTimer(patience)
	defer timer.Stop()
	select {
	case <-own.came:
	case <-timer.C:
	case <-ctx.Done():
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if at := slices.Index(p.waiting, own); at >= 0 {
		p.waiting = slices.Delete(p.waiting, at, at+1)
		t.waiting--
		return nil, t.putBack(name, time.Now())
	}
	return p.ending(t, time.Now()), nil
}

func (p *places) target(name string) *target {
	t := p.targets[name]
	if t == nil {
		if len(p.targets) >= mostTargets {
			for other, idle := range p.targets {
				if idle.running+idle.waiting == 0 {
					delete(p.targets, other)
				}
			}
		}
		t = &target{}
		p.targets[name] = t
	}
	return t
}

// room tells whether a target has fewer places than it leaves free.
func (p *places) room(t *target) bool { return t.running < p.all-p.taken }

func (p *places) start(t *target, now time.Time) {
	if t.running == 0 {
		t.moved = now
	}
	t.running++
	p.taken++
}

// ending gives back the place of a job that began, once, and lets those begin that waited for it.
func (p *places) ending(t *target, began time.Time) func() {
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		t.moved = time.Now()
		t.took += (t.moved.Sub(began) - t.took) / 8
		t.running--
		p.taken--
		p.waiting = slices.DeleteFunc(p.waiting, func(next *turn) bool {
			if !p.room(next.target) {
				return false
			}
			next.target.waiting--
			p.start(next.target, t.moved)
			close(next.came)
			return true
		})
	}
}

// silence is how long nothing has come of the jobs that run.
func (t *target) silence(now time.Time) time.Duration {
	if t.running == 0 {
		return 0
	}
	return now.Sub(t.moved)
}

// turnAfter is when the n-th job from now on will have its turn, by what was seen of those before.
func (t *target) turnAfter(n int) time.Duration {
	return time.Duration(n) * t.took / time.Duration(max(t.running, 1))
}

// putBack says when a job should come again.
func (t *target) putBack(name string, now time.Time) error {
	if t.next.Before(now) {
		t.next = now
	}
	t.next = t.next.Add(t.turnAfter(1))
	silent := max(t.silence(now), patience/2)
	after := max(t.next.Sub(now), silent+rand.N(silent))
	if after > longestAway { // not all at the same moment
		t.next, after = now.Add(longestAway), longestAway/2+rand.N(longestAway/2)
	}
	return &Busy{After: after, Cause: fmt.Errorf("%q: %w", name, errBehind)}
}

// errBehind is why a job is put back.
var errBehind = errors.New("its bulkhead is full, because it responds too slowly or not at all")
