// Package gather lets concurrent callers share a round trip, such as a query or a commit, which costs much more than one item in it.
package gather

import "time"

const (
	// largeRound is a size at which a round trip is shared well enough. It is below the default of hub.maxJobs, so that no pause lasts
	// while all slots of a place wait for it.
	largeRound = 16
	// pauseFactor makes a pause follow the load: a round trip is quick unless a server is busy, and only then is sharing worth a delay.
	pauseFactor = 3
	// memory is how many rounds of one item must pass before callers no longer count as concurrent.
	memory = 8
)

// Pacer decides how long items gather between two rounds. Callers that come one by one never wait. One goroutine uses it at a time.
type Pacer struct {
	// Longest bounds a pause.
	Longest time.Duration

	remaining int // rounds for which callers count as concurrent
}

// Pause returns the pause after a round of some items.
func (p *Pacer) Pause(items int, took time.Duration) time.Duration {
	if items > 1 {
		p.remaining = memory
	} else if p.remaining > 0 {
		p.remaining--
	}
	if p.remaining == 0 || items >= largeRound {
		return 0
	}
	return min(pauseFactor*took, p.Longest)
}

// Collect adds the items of a queue to a round, up to its capacity. It waits for them until a time, unless the round is large by then.
func Collect[T any](round []T, queue <-chan T, until time.Time) []T {
	if pause := time.Until(until); pause > 0 {
		over := time.After(pause)
		for waiting := true; waiting && len(round) < min(largeRound, cap(round)); {
			select {
			case item := <-queue:
				round = append(round, item)
			case <-over:
				waiting = false
			}
		}
	}
	for len(round) < cap(round) {
		select {
		case item := <-queue:
			round = append(round, item)
		default:
			return round
		}
	}
	return round
}
