package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// drainTimeout bounds a graceful stop. A second signal ends the process at once.
	drainTimeout = 9 * time.Second
	// fatalTimeout bounds the stop after a fatal error. Until it ends, callers wait for responses that other nodes could give.
	fatalTimeout = 300 * time.Millisecond
)

// lifecycle holds what the parts of a node register as they start: how to stop them, and their health.
type lifecycle struct {
	mu       sync.Mutex
	stops    []stop
	checks   []check
	warnings []func() []string

	phase   atomic.Pointer[string] // what the start is doing; nil once all parts have started
	started atomic.Bool            // the node has been ready
	failed  atomic.Bool
	fatal   chan error // has the first fatal error
}

type stop struct {
	what string
	do   func(context.Context) error
}

type check struct {
	what string
	do   func() error
}

func newLifecycle() *lifecycle {
	l := &lifecycle{fatal: make(chan error, 1)}
	l.starting("not all parts have started")
	return l
}

// onStop registers how a part stops. Parts stop in the reverse order of their start.
func (l *lifecycle) onStop(what string, do func(context.Context) error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stops = append(l.stops, stop{what, do})
}

// onClose is onStop for what cannot fail.
func (l *lifecycle) onClose(do func()) {
	l.onStop("", func(context.Context) error { do(); return nil })
}

// background runs a part in a goroutine. The stop cancels its context and waits for it.
func (l *lifecycle) background(run func(context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { run(ctx) })
	l.onClose(func() {
		cancel()
		running.Wait()
	})
}

// poll calls do in the background, first after one interval.
func (l *lifecycle) poll(interval time.Duration, do func(context.Context)) {
	l.background(func(ctx context.Context) {
		for sleep(ctx, interval) {
			do(ctx)
		}
	})
}

// sleep reports false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// fail stops the node after an error that forbids any further acknowledgement. Any goroutine may call it.
func (l *lifecycle) fail(err error) {
	l.failed.Store(true)
	select {
	case l.fatal <- err:
	default:
	}
}

// drain stops the parts. After a fatal error it abandons those that take longer than fatalTimeout, as a crash would.
func (l *lifecycle) drain() error {
	if !l.failed.Load() {
		return l.stop(drainTimeout)
	}
	stopped := make(chan error, 1)
	go func() { stopped <- l.stop(fatalTimeout) }()
	select {
	case err := <-stopped:
		return err
	case <-time.After(fatalTimeout):
		return nil
	}
}

func (l *lifecycle) stop(timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	l.mu.Lock()
	stops := l.stops
	l.stops = nil
	l.mu.Unlock()
	var errs []error
	for _, s := range slices.Backward(stops) {
		if err := s.do(ctx); err != nil {
			errs = append(errs, fmt.Errorf("%s did not stop cleanly: %w", s.what, err))
		}
	}
	return errors.Join(errs...)
}
