package rest

import (
	"context"
	"net/http"
	"time"
)

// Clock controls the engine's time, for tests of flows. Its errors are statuses.
type Clock interface {
	// Pin sets the time and stops it there.
	Pin(ctx context.Context, at time.Time) error
	// Reset lets the time run again.
	Reset(ctx context.Context) error
}

var errNoClock = &problem{Status: http.StatusNotImplemented, Title: "UNIMPLEMENTED", Detail: "the clock can be controlled in payhub dev only"}

func (a *api) pinClock(c *call) (any, error) {
	if a.Clock == nil {
		return nil, errNoClock
	}
	var body struct {
		Timestamp *long `json:"timestamp"`
	}
	if err := c.read(&body); err != nil {
		return nil, err
	}
	if body.Timestamp == nil {
		return nil, invalid("timestamp is missing: give milliseconds since the epoch")
	}
	return nil, a.Clock.Pin(c.Context(), time.UnixMilli(int64(*body.Timestamp)))
}

func (a *api) resetClock(c *call) (any, error) {
	if a.Clock == nil {
		return nil, errNoClock
	}
	return nil, a.Clock.Reset(c.Context())
}
