package partition

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
)

// query is a question about the committed state.
type query struct {
	mu  sync.Mutex
	ask func(Machine) // nil once its caller has left

	term      uint64 // in which it has read
	confirmed bool   // a batch of that term was committed afterwards
	err       error
	done      chan struct{}
}

// Query calls ask with the machine between two decisions, when everything decided so far is committed, and never after Query has
// returned. It must be quick. What it has read is linearizable: a node that was frozen and does not know yet that another one leads
// gets ErrNotLeader instead of an old answer. A busy partition proves that it leads by committing its next decision, one at rest
// by Config.Confirm.
func (p *Partition) Query(ctx context.Context, ask func(Machine)) error {
	q, err := p.read(ctx, ask)
	if err != nil {
		return err
	}
	return p.confirm(q)
}

// read is [Partition.Query] without the proof that this node still leads.
func (p *Partition) read(ctx context.Context, ask func(Machine)) (*query, error) {
	if !p.leads.Load() {
		return nil, ErrNotLeader
	}
	q := &query{ask: ask, done: make(chan struct{})}
	p.leave(func() { p.queries = append(p.queries, q) })
	select {
	case <-q.done:
		return q, q.err
	case <-ctx.Done():
		q.mu.Lock()
		defer q.mu.Unlock()
		q.ask = nil
		return nil, ctx.Err()
	case <-p.done:
		return nil, ErrStopped
	}
}

// confirm proves that what a query has read was the newest state. A node that cannot, also because its disk has failed, is no leader to
// the caller: a read has no effect, so the next leader may be asked.
func (p *Partition) confirm(q *query) error {
	if q.confirmed {
		return nil
	}
	err := p.config.Confirm(q.term)
	if err != nil && !errors.Is(err, ErrNotLeader) {
		return fmt.Errorf("%w: %w", ErrNotLeader, err)
	}
	return err
}

// answer lets a question read the state. Its caller waits until the decision in hand is over.
func (o *owner) answer(q *query) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.ask == nil {
		return
	}
	q.term = o.term
	o.asked = append(o.asked, q)
	defer func() {
		if cause := recover(); cause != nil {
			q.err = fmt.Errorf("partition %d: a query failed: %v", o.p.config.ID, cause)
			o.p.config.Logger.Error("a query made the engine fail", "partition", o.p.config.ID, "cause", cause, "stack", string(debug.Stack()))
		}
	}()
	o.p.config.Reading.Lock()
	defer o.p.config.Reading.Unlock()
	q.ask(o.machine)
}

// releaseQueries lets the callers go on whose questions have read the state; confirmed: a batch was committed since.
func (o *owner) releaseQueries(confirmed bool) {
	for _, q := range o.asked {
		q.confirmed = confirmed
		close(q.done)
	}
	clear(o.asked)
	o.asked = o.asked[:0]
}
