package payment

import "time"

// The limits of the backoffs. A retry adds two entries to the journal, and a query that learns nothing adds none.
const (
	minPoll  = time.Second
	maxPoll  = time.Minute
	minRetry = 15 * time.Second
	maxRetry = 6 * time.Hour
)

// Backoff is how long a planned operation waits for its next delivery. now is in ms since the epoch.
func (p *Payment) Backoff(o *Operation, now int64) time.Duration {
	if o.Waiting() {
		return minPoll
	}
	if o.Unresolved() {
		return PollBackoff(o.Since, now)
	}
	if o.State != "" { // it is resolved, and waits for the place's confirmation
		return min(max(Age(o.Since, now)/2, minRetry), maxRetry)
	}
	if before := p.failedBefore(o); before == nil || before.Rail != o.Rail {
		return 0
	}
	if rejected, _ := Shortage(p, o); rejected != nil { // it waits as an unsent operation, so that a top-up can end the wait
		return 0
	}
	pause := minRetry / 2
	for _, other := range p.Operations {
		if other.Leg == o.Leg && other.Kind == o.Kind {
			pause <<= min(max(other.Rejections, 1), 16)
			pause = min(pause, maxRetry)
		}
	}
	return pause
}

// PollBackoff is how long to wait before asking again for what was first asked at a time. It grows with the wait so far.
func PollBackoff(since, now int64) time.Duration {
	return min(max(Age(since, now)/2, minPoll), maxPoll)
}

// Age is the time between two instants that are given in ms since the epoch.
func Age(since, now int64) time.Duration { return time.Duration(now-since) * time.Millisecond }
