package webhook

import (
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/ops"
)

const (
	// maxInFlight is how many requests one node may have in flight to one webhook. It begins with initialWindow.
	maxInFlight   = 128
	initialWindow = 32
	// pausingFailures in a row begin a pause.
	pausingFailures = 32
)

// pauseBackoff slows a sender whose receiver or store is in trouble, so that the backlog stays in the feed.
var pauseBackoff = sdk.Backoff{Min: time.Second, Max: time.Minute, Factor: 2}

// pace adapts a sender to its receiver. A 429 halves the window and pauses the sender, and each success widens the window by one.
type pace struct {
	// window is how many requests may be in flight, and none starts before resumeAt.
	window   int
	resumeAt time.Time
	// failures and pauses count since the last success.
	failures, pauses int
}

// observe reports whether a result has begun a pause.
func (p *pace) observe(r result, now time.Time) (paused bool) {
	switch {
	case !r.sent:
	case r.State == ops.DeliverySucceeded:
		p.window, p.failures, p.pauses = min(p.window+1, maxInFlight), 0, 0
	case r.status == http.StatusTooManyRequests:
		if paused = p.pause(now); paused {
			p.window = max(p.window/2, 1)
		}
		if requested := now.Add(r.retryAfter); requested.After(p.resumeAt) {
			p.resumeAt = requested
		}
	default:
		if p.failures++; p.failures >= pausingFailures {
			paused = p.pause(now)
		}
	}
	return paused
}

// pause does nothing during a pause, so that the requests that were in flight together count once.
func (p *pace) pause(now time.Time) bool {
	if now.Before(p.resumeAt) {
		return false
	}
	p.failures, p.pauses = 0, p.pauses+1
	p.resumeAt = now.Add(pauseBackoff.After(p.pauses))
	return true
}
