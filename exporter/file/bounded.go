package file

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/exporter/audit"
)

const (
	// callTimeout is how long an exporter waits for its folder before it reports a failure, and tries again.
	callTimeout = 30 * time.Second
	// stopTimeout lets a call that does not hang end before its exporter stops.
	stopTimeout = 2 * time.Second
)

var errHangs = errors.New("a file call has not returned for 30 s (repair the folder's mount)")

// boundedSink runs a sink's calls in a goroutine, because nothing interrupts a file call that hangs on a network file system. It would
// keep its partition from stopping the exporters, and so from starting any of them again. An abandoned call may still complete.
type boundedSink struct {
	inner audit.Sink
	// locks has a channel for each stream, which an abandoned call keeps full. The sink of a later leadership must not write beside it.
	locks *sync.Map
	lock  chan struct{}
	// isAbandoned is true if the last call that began was abandoned, and hasBegun if any call began.
	isAbandoned, hasBegun bool
	// delivered is the last sequence of the last delivery that succeeded. The lock guards it.
	delivered int64
}

func (b *boundedSink) Open(ctx context.Context, stream audit.Stream, acknowledged audit.Head) (audit.Head, error) {
	lock, _ := b.locks.LoadOrStore(folder("", stream), make(chan struct{}, 1))
	b.lock = lock.(chan struct{})
	var head audit.Head
	err := b.call(ctx, func() (err error) {
		head, err = b.inner.Open(ctx, stream, acknowledged)
		return err
	})
	if err != nil {
		return acknowledged, err
	}
	return head, nil
}

func (b *boundedSink) Deliver(ctx context.Context, items []audit.Item) error {
	items, isRepeat := slices.Clone(items), b.isAbandoned // The caller reuses its slice.
	return b.call(ctx, func() error {
		if isRepeat {
			items = slices.DeleteFunc(items, func(i audit.Item) bool { return i.Link.Sequence <= b.delivered })
		}
		if len(items) == 0 {
			return nil
		}
		err := b.inner.Deliver(ctx, items)
		if err == nil {
			b.delivered = items[len(items)-1].Link.Sequence
		}
		return err
	})
}

func (b *boundedSink) Close() error {
	switch {
	case !b.hasBegun:
		return nil
	case !b.isAbandoned:
		return b.call(context.Background(), b.inner.Close)
	}
	go func() {
		b.lock <- struct{}{}
		defer func() { <-b.lock }()
		_ = b.inner.Close() // Nothing is buffered.
	}()
	return nil
}

func (b *boundedSink) call(ctx context.Context, do func() error) error {
	waiting, cancel := context.WithTimeoutCause(ctx, callTimeout, errHangs)
	defer cancel()
	select {
	case b.lock <- struct{}{}:
	case <-waiting.Done():
		return context.Cause(waiting)
	}
	b.hasBegun, b.isAbandoned = true, false
	done, lock := make(chan error, 1), b.lock
	go func() {
		defer func() { <-lock }()
		done <- do()
	}()
	select {
	case err := <-done:
		return err
	case <-waiting.Done():
	}
	select {
	case err := <-done:
		return err
	case <-time.After(stopTimeout):
		b.isAbandoned = true
		return context.Cause(waiting)
	}
}
