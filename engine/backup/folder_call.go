package backup

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

const (
	// maxAbandoned bounds the hung calls of one folder, because each holds a thread.
	maxAbandoned = 64
	// maxReadBytes take less than the stallTimeout on the slowest supported link.
	maxReadBytes = 256 << 10
	// cleanupTimeout lets a cancelled call that does not hang remove its unfinished file before its caller goes on.
	cleanupTimeout = 2 * time.Second
)

// abandoned counts the calls that still hang. A Folder is only a path, so it cannot keep its own count.
var abandoned = callCounts{byFolder: map[Folder]int{}}

type callCounts struct {
	mu       sync.Mutex
	byFolder map[Folder]int
}

func (c *callCounts) add(f Folder, calls int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.byFolder[f] += calls
}

func (c *callCounts) of(f Folder) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byFolder[f]
}

// callFiles runs file calls in a goroutine, because nothing interrupts one that hangs on a network file system. It abandons them if
// they stall or ctx ends. They may still complete, so do must write to nothing that its caller reads.
func callFiles[T any](ctx context.Context, f Folder, name string, do func(*watchdog) (T, error)) (T, error) {
	var none, result T
	if err := ctx.Err(); err != nil {
		return none, err
	}
	if hung := abandoned.of(f); hung >= maxAbandoned {
		return none, fmt.Errorf("%d file calls in %s still hang (repair its mount, or restart the node)", hung, f)
	}
	w := startWatchdog(ctx)
	defer w.stop()
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = do(w)
		done <- err
	}()
	select {
	case err := <-done:
		return result, err
	case <-w.ctx.Done():
	}
	select {
	case err := <-done:
		return result, err
	case <-time.After(cleanupTimeout):
	}
	abandoned.add(f, 1)
	go func() {
		<-done
		abandoned.add(f, -1)
	}()
	return none, fmt.Errorf("%s: %w", filepath.Join(string(f), name), context.Cause(w.ctx))
}

// call is callFiles without a result.
func (f Folder) call(ctx context.Context, name string, do func(*watchdog) error) error {
	_, err := callFiles(ctx, f, name, func(w *watchdog) (struct{}, error) { return struct{}{}, do(w) })
	return err
}

// folderReader reads an object through callFiles.
type folderReader struct {
	ctx    context.Context
	folder Folder
	name   string
	file   io.ReadCloser
	// An abandoned read may still write to buffer, so err ends all further reads.
	buffer []byte
	err    error
}

func (r *folderReader) Read(b []byte) (n int, err error) {
	if r.err != nil {
		return 0, r.err
	}
	size := min(len(b), maxReadBytes)
	r.buffer = slices.Grow(r.buffer[:0], size)[:size]
	n, r.err = callFiles(r.ctx, r.folder, r.name, func(*watchdog) (int, error) { return r.file.Read(r.buffer) })
	return copy(b, r.buffer[:n]), r.err
}

func (r *folderReader) Close() error {
	return r.folder.call(context.WithoutCancel(r.ctx), r.name, func(*watchdog) error { return r.file.Close() })
}
