package connect

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/netconf"
)

func testNode(t *testing.T) Node {
	return Node{
		Loaded: &config.Loaded{}, Log: slog.New(slog.DiscardHandler), Expiries: &Expiries{}, WatchExpiry: func(string, func() time.Time) {},
		OnStop: func(_ string, stop func(context.Context) error) { t.Cleanup(func() { _ = stop(context.Background()) }) },
	}
}

func TestConcurrentRequestsKeepTheirConnections(t *testing.T) {
	const concurrent = 8
	var connections atomic.Int64
	var arrived sync.WaitGroup
	target := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		arrived.Done()
		arrived.Wait()
	}))
	target.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}
	target.Start()
	defer target.Close()
	client := testNode(t).LimitedClient("green", netconf.Limits{}, nil)
	for range 3 {
		var requests sync.WaitGroup
		arrived.Add(concurrent)
		for range concurrent {
			requests.Go(func() {
				response, err := client.Get(target.URL)
				if err != nil {
					t.Error(err)
					arrived.Done()
					return
				}
				response.Body.Close()
			})
		}
		requests.Wait()
	}
	if got := connections.Load(); got != concurrent {
		t.Errorf("three rounds of %d requests opened %d connections", concurrent, got)
	}
}
