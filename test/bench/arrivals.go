package main

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// arrivals records when a receiver first gets each id. It is safe for concurrent use.
type arrivals struct {
	mu    sync.Mutex
	seen  map[string]bool
	times []time.Time
}

func (a *arrivals) add(id string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.seen[id] {
		return
	}
	if a.seen == nil {
		a.seen = map[string]bool{}
	}
	a.seen[id] = true
	a.times = append(a.times, time.Now())
}

func (a *arrivals) reset() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.seen, a.times = nil, nil
}

func (a *arrivals) soFar() []time.Time {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.times
}

// await waits for a number of ids, and returns how many arrived in each second after those of the warm-up.
func (a *arrivals) await(ctx context.Context, warmUp, count int) (perSecond float64, _ error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for len(a.soFar()) < count {
		if err := pause(ctx, lookAgain); err != nil {
			return 0, fmt.Errorf("%d of %d have arrived: %w", len(a.soFar()), count, err)
		}
	}
	times := a.soFar()
	return float64(count-1-warmUp) / times[count-1].Sub(times[warmUp]).Seconds(), nil
}

// awaitSilence waits until nothing has arrived for a while, and returns the number of ids.
func (a *arrivals) awaitSilence(ctx context.Context, silence time.Duration) (int, error) {
	for {
		before := len(a.soFar())
		if err := pause(ctx, silence); err != nil {
			return 0, err
		}
		if len(a.soFar()) == before {
			return before, nil
		}
	}
}
