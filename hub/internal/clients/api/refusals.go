package api

import (
	"sync"
	"time"
)

// refusals are the requests that were answered with 429. In a flood there are hundreds a second, and each one's line in the log would cost as much
// as the refusal itself; so there is one line a second, that says how many have none.
type refusals struct {
	mu     sync.Mutex
	logged time.Time // the last one that has a line
	others int       // refused since, without a line
	recent int       // refused per second, between the last two lines
}

// refusalLines is how long no other refusal is logged after one was.
const refusalLines = time.Second

// log says whether a refusal has a line in the log, and how many before it have none.
func (r *refusals) log(now time.Time) (others int, logged bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now.Sub(r.logged) < refusalLines {
		r.others++
		return 0, false
	}
	r.recent = r.others / int(now.Sub(r.logged)/refusalLines)
	others, r.logged, r.others = r.others, now, 0
	return others, true
}

const (
	// refusalsPerStep is the rate of rejections per second that spreads the retries over one more second.
	refusalsPerStep = 40
	// maxSpread is the most seconds that are added to Retry-After.
	maxSpread = 7
)

// spread returns what to add to a Retry-After. If a thousand callers all retried each second, rejecting them would use up a good part
// of the capacity, and they would return in bursts.
func (r *refusals) spread(now time.Time) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now.Sub(r.logged) >= refusalLines { // the counts may be those of an earlier overload
		return 0
	}
	steps := min(max(r.recent, r.others)/refusalsPerStep, maxSpread)
	return time.Duration(r.others%(steps+1)) * time.Second
}
