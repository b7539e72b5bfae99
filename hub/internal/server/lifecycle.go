package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/internal/platform/retry"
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
	// parent is the node's lifecycle, for one that holds only some of its parts.
	parent *lifecycle
	// dormant is true until activate, which runs deferred.
	dormant  bool
	deferred []func()
	// halts end the goroutines of background.
	halts []func()

	phase   atomic.Pointer[string] // what the start is doing; nil once all parts have started
	started atomic.Bool            // the node has been ready
	leaving atomic.Bool            // the node is about to stop, or stops
	failed  atomic.Bool
	fatal   chan error // has the first fatal error
}

type stop struct {
	what string
	do   func(context.Context) error
}

type check struct {
	what       string
	do         func() error
	afterStart bool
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
	l.onActive(func() { running.Go(func() { run(ctx) }) })
	halt := func() {
		cancel()
		running.Wait()
	}
	l.onClose(halt)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.halts = append(l.halts, halt)
}

// haltBackground ends the goroutines of background, and leaves the other parts open.
func (l *lifecycle) haltBackground() {
	l.mu.Lock()
	halts := l.halts
	l.mu.Unlock()
	for _, halt := range halts {
		halt()
	}
}

// onActive defers an effect on the rest of the node while the lifecycle is dormant, because its parts may still be discarded.
func (l *lifecycle) onActive(do func()) {
	l.mu.Lock()
	dormant := l.dormant
	if dormant {
		l.deferred = append(l.deferred, do)
	}
	l.mu.Unlock()
	if !dormant {
		do()
	}
}

func (l *lifecycle) activate() {
	l.mu.Lock()
	deferred := l.deferred
	l.dormant, l.deferred = false, nil
	l.mu.Unlock()
	for _, do := range deferred {
		do()
	}
}

// poll calls do in the background, first after one interval.
func (l *lifecycle) poll(interval time.Duration, do func(context.Context)) {
	l.background(func(ctx context.Context) {
		for retry.Sleep(ctx, interval) {
			do(ctx)
		}
	})
}

// fail stops the node after an error that forbids any further acknowledgement. Any goroutine may call it.
func (l *lifecycle) fail(err error) {
	l = cmp.Or(l.parent, l)
	l.failed.Store(true)
	select {
	case l.fatal <- err:
	default:
	}
}

// drain stops the parts. After a fatal error it abandons those that take longer than fatalTimeout, as a crash would.
func (l *lifecycle) drain() error {
	l.leaving.Store(true)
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
	return l.stopParts(ctx)
}

func (l *lifecycle) stopParts(ctx context.Context) error {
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
