//go:build harmedclock

package server

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// In this build the engine's clock is wrong by as much as a file says, which may change at any time: a duration such as -1h in the folder
// HARMED_CLOCKS, named by the process id. test/chaos harms clocks so, because the processes of a machine share one.
func init() {
	file := filepath.Join(os.Getenv("HARMED_CLOCKS"), strconv.Itoa(os.Getpid()))
	var wrong, read atomic.Int64 // ns; when the file was read last
	wallClock = func() time.Time {
		now := time.Now()
		if last := read.Load(); now.UnixNano()-last > int64(20*time.Millisecond) && read.CompareAndSwap(last, now.UnixNano()) {
			text, _ := os.ReadFile(file) // none: the clock is right
			by, _ := time.ParseDuration(strings.TrimSpace(string(text)))
			wrong.Store(int64(by))
		}
		return now.Add(time.Duration(wrong.Load()))
	}
}
