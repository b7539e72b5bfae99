package hubtest

import (
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"syscall"
	"testing"
)

const (
	// ballastBytes are never written, and so take no memory.
	ballastBytes = 64 << 20
	memoryFolder = "/dev/shm"
	// leastRoom rules out a container's default of 64 MiB.
	leastRoom = 2 << 30
)

// ballast is allocated once, because memory that is allocated again must be cleared.
var ballast = sync.OnceValue(func() []byte { return make([]byte, ballastBytes) })

// saveCPU removes three costs that prove nothing on a fake clock: collecting the small heap of a new hub many times a second,
// syncing its files to a disk, and waking idle threads at each tick. test/crash tests durability, with real processes.
func saveCPU(t *testing.T) {
	ballast()
	if hasRoom(memoryFolder) {
		setDefault(t, "GOTMPDIR", memoryFolder) // t.TempDir reads it
	}
	// Goroutines still interleave wherever they block. The variable keeps the hub from adding a processor.
	if !hasRaceDetector() && setDefault(t, "GOMAXPROCS", "1") {
		before := runtime.GOMAXPROCS(1)
		t.Cleanup(func() { runtime.GOMAXPROCS(before) })
	}
}

// hasRaceDetector reports whether the binary was built with -race, whose tests are meant to run goroutines in parallel.
func hasRaceDetector() bool {
	build, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// setDefault sets an empty environment variable until the test ends, and reports whether it has. t.Setenv would fail in a subtest of a
// parallel test.
func setDefault(t *testing.T, variable, value string) bool {
	if os.Getenv(variable) != "" || os.Setenv(variable, value) != nil {
		return false
	}
	t.Cleanup(func() { os.Unsetenv(variable) })
	return true
}

func hasRoom(folder string) bool {
	var disk syscall.Statfs_t
	return syscall.Statfs(folder, &disk) == nil && disk.Bavail*uint64(disk.Bsize) >= leastRoom
}
