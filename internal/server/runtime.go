package server

import (
	"os"
	"runtime"
	"runtime/debug"
)

// collectorPercent lets the heap grow further between two collections than Go does by itself: the
// live heap of a node is small and its garbage short-lived, so that collecting less often costs
// a few ten megabytes and saves about a tenth of the CPU. GOGC overrides it.
const collectorPercent = 300

// tuneCollector sets how often garbage is collected.
func tuneCollector() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(collectorPercent)
	}
}

// fewProcessors is up to how many processors a spare thread is worth it.
const fewProcessors = 2

// addSpareThread gives Go a thread more than a small machine has processors, for a node that serves payments beside its engine. A goroutine
// that waits for the disk keeps its thread's turn until the runtime notices, and of two processors a tenth lay idle. Engines alone gain
// nothing by it, and three on one machine answered later. GOMAXPROCS overrides it.
func addSpareThread() {
	if n := runtime.NumCPU(); os.Getenv("GOMAXPROCS") == "" && n <= fewProcessors {
		runtime.GOMAXPROCS(n + 1)
	}
}
