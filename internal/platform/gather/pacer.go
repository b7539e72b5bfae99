// Package gather lets concurrent callers share a round trip, such as a query or a commit, which costs much more than one item in it.
package gather

import "time"

const (
	// largeRound is a size at which a round trip is shared well enough.
	largeRound = 32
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
