package server

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

func TestANodeIsNotReadyBeforeItClosesItsListeners(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	started := make(chan *node, 1)
	addresses, done := runNode(t, ctx, func(_ context.Context, p process) error {
		p.Shutdown.Delay = time.Hour
		p.listeners.serve(listenHTTP, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		started <- p.node
		return nil
	})
	cancel()
	management := "http://" + addresses[listenManagement]
	testkit.Eventually(t, "the node is not ready", func() bool {
		code, body := get(t, management+"/health/ready")
		return code == http.StatusServiceUnavailable && strings.Contains(body, "shutting down")
	})
	for _, address := range []string{"http://" + addresses[listenHTTP], management + "/health/live"} {
		if code, body := get(t, address); code != http.StatusOK {
			t.Errorf("%s: %d %s", address, code, body)
		}
	}
	(<-started).fail(errors.New("the disk has failed"))
	if err := testkit.Receive(t, "a fatal error ends the delay", done); err == nil {
		t.Error("the fatal error was not reported")
	}
}
