package submission

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	// A node learns of other nodes' entries by polling. The pause grows with the time since the last activity.
	minPause = time.Second
	maxPause = time.Minute
	// takeover is how long a node leaves a pass over all members to the node that has made it necessary.
	takeover = 20 * time.Second
)

// alarm wakes one goroutine.
type alarm chan struct{}

func newAlarm() alarm { return make(alarm, 1) }

func (a alarm) ring() {
	select {
	case a <- struct{}{}:
	default:
	}
}

// wait reports false if the context has ended.
func (a alarm) wait(ctx context.Context, pause time.Duration) bool {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-a:
	case <-timer.C:
	}
	return ctx.Err() == nil
}

// Run works on the rail's submissions until the context ends. It returns early if the rail takes none.
func (q *Queue) Run(ctx context.Context) {
	can, err := q.capabilities(ctx)
	for pause := 5 * time.Second; err != nil; pause = min(2*pause, maxPause) {
		if errors.Is(err, ErrNoSubmissions) || !retry.Sleep(ctx, pause) {
			return
		}
		can, err = q.capabilities(ctx)
	}
	var running sync.WaitGroup
	defer running.Wait()
	if q.files != nil {
		running.Go(func() { q.pollMailbox(ctx, cmp.Or(can.PollEvery, time.Minute)) })
	}
	if _, exchanges := q.exchanger(can); exchanges {
		running.Go(func() { q.watchHeldDebits(ctx, can.Submissions.Calendar) })
	}
	for seen := 0; ; {
		all, err := q.listings(ctx)
		for ; err == nil && seen < len(all); seen++ {
			var s *state
			if s, err = q.read(ctx, all[seen].ID); errors.Is(err, ErrNotFound) {
				err = nil
			} else if err != nil {
				break
			} else if !s.ended {
				f := &follower{Queue: q, id: s.id, can: can, alarm: newAlarm()}
				q.followers.Store(s.id, f)
				running.Go(func() { f.run(ctx) })
			}
		}
		pause := maxPause / 2
		if err != nil {
			pause = 5 * minPause
		}
		if !q.opened.wait(ctx, pause) {
			return
		}
	}
}

func (q *Queue) wake(id string) {
	if f, follows := q.followers.Load(id); follows {
		f.(*follower).alarm.ring()
	}
}

func (q *Queue) wakeAll() {
	for _, f := range q.followers.Range {
		f.(*follower).alarm.ring()
	}
}

// follower takes one submission to its end. It keeps nothing that a restart must not lose.
type follower struct {
	*Queue
	id    string
	can   rail.Capabilities
	alarm alarm

	activeAt time.Time
	members  []member
	// resolved counts the first members that are known to have left the submission, or to have an outcome.
	resolved int

	nextQuery  time.Time
	lastResult string
	// queried is the result of the last query that the hub has applied.
	queried rail.State
}

func (f *follower) noteActivity(at time.Time) { f.activeAt = latest(f.activeAt, at) }

func (f *follower) run(ctx context.Context) {
	defer f.followers.Delete(f.id)
	for {
		var next time.Time
		err := contain(func() (err error) {
			next, err = f.step(ctx)
			return err
		})
		if errors.Is(err, errEnded) || ctx.Err() != nil {
			return
		}
		now := f.on.Now()
		pause := min(max(now.Sub(f.activeAt)/4, minPause), maxPause)
		if next.After(now) {
			pause = min(pause, next.Sub(now))
		}
		if err != nil {
			f.on.Log.Warn("a submission cannot go on yet", "submission", f.id, "error", err)
			retry.Sleep(ctx, minPause)
		}
		if !f.alarm.wait(ctx, pause) {
			return
		}
	}
}

var errEnded = errors.New("the submission has ended")

// step does what the submission needs next. It returns the time of a deadline, or zero.
func (f *follower) step(ctx context.Context) (next time.Time, err error) {
	s, err := f.current(ctx, f.id)
	if errors.Is(err, ErrNotFound) || err == nil && s.ended {
		return next, errEnded
	}
	if err != nil {
		return next, err
	}
	last := s.lastEvent()
	f.noteActivity(last.at)
	if s.sealed != nil && f.members == nil {
		if f.members, err = f.Queue.members(ctx, s); err != nil {
			return next, err
		}
	}
	needsPass := s.closed && s.sealed == nil || s.news > s.announced
	switch {
	case !s.closed:
		return f.gather(ctx, s)
	case needsPass && last.Node != f.node && f.on.Now().Sub(last.at) < takeover:
		return last.at.Add(takeover), nil
	case s.sealed == nil:
		return next, f.seal(ctx, s)
	case needsPass:
		return next, f.announce(ctx, s, f.members)
	}
	if f.awaitsConfirmation(s) {
		return f.query(ctx, s)
	}
	if err := f.endIfResolved(ctx, s); err != nil || !s.isOpen() {
		return next, err
	}
	for _, do := range []func(context.Context, *state) (time.Time, error){f.query, f.transmit, f.checkDeadline} {
		due, err := do(ctx, s)
		if err != nil {
			return next, err
		}
		next = earliest(next, due)
	}
	return next, nil
}

// awaitsConfirmation reports whether a query may still contradict an operator's decision.
func (f *follower) awaitsConfirmation(s *state) bool {
	if s.verdict == nil || s.verdict.Kind != decided || !f.mayQuery(s) {
		return false
	}
	isFinal := f.queried == rail.Done || f.queried == rail.Rejected
	return !isFinal && f.on.Now().Sub(s.verdict.at) < rail.MaxExpectation
}

// endIfResolved reads on from the first member that was open last time, so that a wait costs one read for each poll.
func (f *follower) endIfResolved(ctx context.Context, s *state) error {
	for ; f.resolved < len(f.members); f.resolved++ {
		found, err := f.look(ctx, f.members[f.resolved].candidate)
		if err != nil {
			return err
		}
		if found.isOpenIn(s.id) {
			if o := found.operation; !o.Overdue && o.Notice != nil { // its job is about to take the notice
				f.noteActivity(f.on.Now())
			}
			return nil
		}
	}
	_, err := f.update(ctx, s.id, func(now *state) (*event, error) {
		if now.ended {
			return nil, nil
		}
		return &event{Kind: ended}, nil
	})
	return cmp.Or(err, errEnded)
}

// contain turns the panic of an adapter into an error.
func contain(do func() error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
	}()
	return do()
}
