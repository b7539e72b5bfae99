package server

import (
	"time"

	"github.com/payhub/payhub/hub/internal/dev/processtest"
)

// wallClock replaces the engine's clock in a test build (clock_harmed.go). It is nil otherwise.
var wallClock func() time.Time

// engineClock returns the engine's clock; nil is the machine's. dev is nil outside payhub dev.
func engineClock(dev *processtest.Clock) func() time.Time {
	if dev != nil && wallClock == nil {
		return dev.Now
	}
	return wallClock
}
