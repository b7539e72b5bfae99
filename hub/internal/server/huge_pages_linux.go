package server

import (
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
)

const (
	// hugeHeap is how much of the heap may use huge pages. It covers the usual heap of a busy node.
	hugeHeap = 256 << 20
	// heapPiece is small, because the runtime writes to a whole allocation if any part of it was used before.
	heapPiece = 4 << 20
)

// adviseHugePages lets the heap use transparent huge pages on a host that gives them only on request. On a virtual machine, that saves
// a tenth of a payment's CPU.
//
// Go has no setting for this. So the function allocates untouched memory, marks its addresses, and frees it. The heap then grows into
// those addresses, because the allocator prefers the lowest free ones.
func adviseHugePages() {
	mode, err := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
	onRequest := err == nil && strings.Contains(string(mode), "[madvise]")
	if !onRequest || strings.Contains(os.Getenv("GODEBUG"), "disablethp=1") {
		return
	}
	pieces := make([][]byte, hugeHeap/heapPiece)
	for i := range pieces {
		pieces[i] = make([]byte, heapPiece)
		_ = syscall.Madvise(pieces[i], syscall.MADV_HUGEPAGE) // without it, the node is only slower
	}
	runtime.KeepAlive(pieces)
	debug.FreeOSMemory()
}
