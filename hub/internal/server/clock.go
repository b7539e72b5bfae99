package server

import "time"

// wallClock replaces the engine's clock in a test build (clock_harmed.go). It is nil otherwise.
var wallClock func() time.Time
