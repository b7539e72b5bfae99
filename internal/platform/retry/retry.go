// Package retry repeats a call with exponential backoff:
//
//	for range (retry.Backoff{First: 50 * time.Millisecond, Max: time.Second}).Attempts(ctx) {
//		if err = call(); !isTransient(err) {
//			break
//		}
//	}
//
// It waits on the real clock, so the engine's pure core must not import it.
package retry

import (
	"context"
	"iter"
	"time"
)

// Backoff is a series of pauses, each twice as long as the one before.
type Backoff struct {
	// First must be positive.
	First time.Duration
	// Max caps each pause. Zero means no cap.
	Max time.Duration
	// StopAt ends the series before the first pause that is at least this long. Zero means that it never ends.
	StopAt time.Duration
}

// Pauses yields the pauses without waiting, for a loop that also waits for something else.
func (b Backoff) Pauses() iter.Seq[time.Duration] {
	return func(yield func(time.Duration) bool) {
		for pause := b.First; ; pause = max(2*pause, pause) { // max guards against overflow
			if b.Max > 0 {
				pause = min(pause, b.Max)
			}
			if b.StopAt > 0 && pause >= b.StopAt {
				return
			}
			if !yield(pause) {
				return
			}
		}
	}
}

// Polls yields after each pause, until the series or ctx ends.
func (b Backoff) Polls(ctx context.Context) func(yield func() bool) {
	return func(yield func() bool) {
		for pause := range b.Pauses() {
			if !Sleep(ctx, pause) || !yield() {
				return
			}
		}
	}
}

// Attempts yields at once, even if ctx has ended, and then like Polls.
func (b Backoff) Attempts(ctx context.Context) func(yield func() bool) {
	return func(yield func() bool) {
		if yield() {
			b.Polls(ctx)(yield)
		}
	}
}

// While repeats call while it fails with a retryable error, until the series or ctx ends. It returns the last error of call.
func While(ctx context.Context, b Backoff, retryable func(error) bool, call func() error) (err error) {
	for range b.Attempts(ctx) {
		if err = call(); err == nil || !retryable(err) {
			break
		}
	}
	return err
}

// Sleep waits for d, and reports false if ctx ends first.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
