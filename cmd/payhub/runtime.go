package main

import (
	"os"
	"runtime"
	"runtime/debug"
)

// collectorPercent lets the heap grow further between two collections than Go does by itself: the
// live heap of a node is small and its garbage short-lived, so that collecting less often costs
// a few ten megabytes and saves about a tenth of the CPU. GOGC overrides it.
const collectorPercent = 300

// fewProcessors is up to how many processors Go gets a thread more than there are. A goroutine that waits for the disk keeps its
// thread's turn until the runtime notices, and one nearly always does: of two processors a tenth lay idle. GOMAXPROCS overrides it.
const fewProcessors = 2

// tuneRuntime sets how often garbage is collected, and how many goroutines run at once.
func tuneRuntime() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(collectorPercent)
	}
	if n := runtime.NumCPU(); os.Getenv("GOMAXPROCS") == "" && n <= fewProcessors {
		runtime.GOMAXPROCS(n + 1)
	}
}
