package develop

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/server"
	"github.com/payhub/payhub/internal/sim"
)

// simServer is where a simulator is served.
type simServer struct {
	command       string // such as sim mojaloop
	name          string // of its address in the addresses file
	listen        string
	addressesFile string
	// faults, if set, closes the port while system refuses connections.
	faults *sim.Faults
	system string
}

// serve runs a simulator's handler, and what goes on beside it, until the context ends. says tells whoever started it where it is.
func (s simServer) serve(
	ctx context.Context, a *kit.App, handler http.Handler, beside func(context.Context), says func(address string) string,
) error {
	listener, err := net.Listen("tcp", s.listen)
	if err != nil {
		return kit.Failed(s.command, err.Error(), "choose another address with --listen")
	}
	if s.faults != nil {
		listener = s.faults.Listener(s.system, listener)
	}
	defer func() { _ = listener.Close() }() // the server has usually closed it
	web := &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second}
	running, stop := context.WithCancel(ctx)
	var ending sync.WaitGroup
	ending.Go(func() { beside(running) })
	ending.Go(func() {
		<-running.Done()
		deadline, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		if web.Shutdown(deadline) != nil {
			_ = web.Close() // drops the requests that are still open
		}
	})
	defer ending.Wait()
	defer stop()
	if err := server.WriteAddresses(s.addressesFile, map[string]string{s.name: listener.Addr().String()}); err != nil {
		return err
	}
	if _, err := a.Out.Write([]byte(says(listener.Addr().String()))); err != nil {
		return kit.Failed(s.command, err.Error(), "")
	}
	if err := web.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return kit.Failed(s.command, err.Error(), "")
	}
	return nil
}
