// Package retry repeats a call with exponential backoff:
//
//	for range (retry.Backoff{Min: 50 * time.Millisecond, Max: time.Second}).Attempts(ctx) {
//		if err = call(); !isTransient(err) {
//			break
//		}
//	}
//
// It waits on the real clock, so the engine's pure core must not import it.
package retry

import (
	"cmp"
	"context"
	"iter"
	"math"
	"math/rand/v2"
	"time"
)

// Backoff is a series of growing pauses.
type Backoff struct {
	// Min is the first pause, and must be positive. Max caps each pause, and zero means no cap.
	Min, Max time.Duration
	// Factor is the ratio of a pause to the one before. Zero means 2, and any other value below 1 means 1.
	Factor float64
	// StopAt ends [Backoff.Pauses] before the first pause that is at least this long. Zero means that it never ends.
	StopAt time.Duration
}

// longest keeps a pause without a cap from overflowing.
const longest = time.Duration(1 << 62)

// pause returns the n-th pause, counted from 1.
func (b Backoff) pause(n int) time.Duration {
	growth := math.Pow(max(cmp.Or(b.Factor, 2), 1), float64(max(n, 1)-1))
	return time.Duration(min(float64(b.Min)*min(growth, float64(longest)), float64(min(cmp.Or(b.Max, longest), longest))))
}

// After returns the pause after the n-th failure in a row, counted from 1. It is drawn between half and all of the series' pause, so
// that many workers do not retry at the same moment.
func (b Backoff) After(n int) time.Duration {
	return time.Duration(float64(b.pause(n)) * (1 + rand.Float64()) / 2)
}

// Pauses yields the pauses without jitter and without waiting, for a loop that also waits for something else.
func (b Backoff) Pauses() iter.Seq[time.Duration] {
	return func(yield func(time.Duration) bool) {
		for n := 1; ; n++ {
			if pause := b.pause(n); b.StopAt > 0 && pause >= b.StopAt || !yield(pause) {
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
