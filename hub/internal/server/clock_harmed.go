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

// This build skews the engine's clock by the duration, such as -1h, in the file HARMED_CLOCKS/PID, which may change at any time.
// test/chaos needs it because the processes of a machine share one clock.
func init() {
	file := filepath.Join(os.Getenv("HARMED_CLOCKS"), strconv.Itoa(os.Getpid()))
	var skew, read atomic.Int64 // ns; when the file was read last
	wallClock = func() time.Time {
		now := time.Now()
		if last := read.Load(); now.UnixNano()-last > int64(20*time.Millisecond) && read.CompareAndSwap(last, now.UnixNano()) {
			text, _ := os.ReadFile(file) // no file, no skew
			by, _ := time.ParseDuration(strings.TrimSpace(string(text)))
			skew.Store(int64(by))
		}
		return now.Add(time.Duration(skew.Load()))
	}
}
