package server

import (
	"os"
	"runtime"
	"runtime/debug"
	"syscall"
)

// ownsProcess is false for a node inside another program, whose umask must stay as it is.
var ownsProcess bool

// gcPercent is above Go's default because a node's live heap is small and its garbage short-lived. It costs tens of megabytes and saves
// about a tenth of the CPU. GOGC overrides it.
const gcPercent = 300

// OwnProcess tunes the garbage collector, and lets nodes set the umask.
func OwnProcess() {
	ownsProcess = true
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
}

// addSpareThread raises GOMAXPROCS by one on a machine with up to two cores, unless it is set. A goroutine that waits for the disk
// keeps its processor until the runtime notices, which left a tenth of two cores idle. It helps only nodes that serve payments beside
// their engine: three plain engines on one machine got slower.
func addSpareThread() {
	if n := runtime.NumCPU(); os.Getenv("GOMAXPROCS") == "" && n <= 2 {
		runtime.GOMAXPROCS(n + 1)
	}
}

// keepFilesPrivate closes the data folder, and every file that the process creates from now on, to other users. Only the umask
// reaches the files that RocksDB and SQLite create.
func keepFilesPrivate(n *node) {
	if ownsProcess {
		syscall.Umask(0o077)
	}
	info, err := os.Stat(n.Engine.Data)
	if err != nil || !info.IsDir() || info.Mode().Perm()&0o007 == 0 {
		return // opening the folder reports what is wrong with it
	}
	// A sticky folder, such as /tmp, is shared on purpose. The group keeps its access, which Kubernetes volumes rely on.
	if info.Mode()&os.ModeSticky != 0 || os.Chmod(n.Engine.Data, info.Mode()&^0o007) != nil {
		n.log.Warn("engine.data is open to all local users, and files of earlier versions in it may be readable", "data", n.Engine.Data)
	}
}
