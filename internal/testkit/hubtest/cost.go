package hubtest

import (
	"os"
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

// saveCPU removes two costs that prove nothing on a fake clock: collecting the small heap of a new hub many times a second, and
// syncing its files to a disk. test/crash tests durability, with real processes.
func saveCPU(t *testing.T) {
	ballast()

	const variable = "GOTMPDIR" // t.TempDir reads it
	if os.Getenv(variable) != "" || !hasRoom(memoryFolder) {
		return
	}
	// t.Setenv would fail in a subtest of a parallel test.
	if os.Setenv(variable, memoryFolder) == nil {
		t.Cleanup(func() { os.Unsetenv(variable) })
	}
}

func hasRoom(folder string) bool {
	var disk syscall.Statfs_t
	return syscall.Statfs(folder, &disk) == nil && disk.Bavail*uint64(disk.Bsize) >= leastRoom
}
