package hubtest

import (
	"context"
	"errors"
	"io"
	"os"
	"testing/synctest"

	"github.com/payhub/payhub/hub"
)

// Hub is a payhub command that runs in the test's process.
type Hub struct {
	stop context.CancelFunc
	done chan struct{}
	code int
}

// Start runs a command line such as `dev --data DIR` until it ends or is stopped. log must be safe for concurrent use.
func Start(args []string, log io.Writer, parts ...hub.Option) *Hub {
	ctx, stop := context.WithCancel(context.Background())
	h := &Hub{stop: stop, done: make(chan struct{})}
	go func() {
		defer close(h.done)
		h.code = hub.Run(ctx, args, nil, log, log, parts...)
	}()
	return h
}

// Done is closed when the command has ended.
func (h *Hub) Done() <-chan struct{} { return h.done }

// Stop acts as SIGTERM, and returns the exit code.
func (h *Hub) Stop() int {
	h.stop()
	<-h.done
	return h.code
}

// Kill acts as SIGKILL on an idle process. Goroutines cannot be killed, so it copies the data folder, cuts the hub's listeners, stops
// the hub and puts the copy back: nothing that a graceful stop writes survives. The hub's workers reach the engine through those
// listeners, so they complete no job after the cut. test/crash kills real processes in the middle of a write.
func (h *Hub) Kill(data string, addresses ...string) error {
	synctest.Wait()
	image := data + ".killed"
	err := os.CopyFS(image, os.DirFS(data))
	for _, address := range addresses {
		current.Cut(address)
	}
	h.Stop()
	if err != nil {
		return err
	}
	return errors.Join(os.RemoveAll(data), os.Rename(image, data))
}
