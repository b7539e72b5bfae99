package server

import "time"

// wallClock is what the engine takes for the time; nil is the machine's clock. Only a build for tests sets it (clock_harmed.go).
var wallClock func() time.Time
