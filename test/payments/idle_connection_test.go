//go:build integration || slow

package payments_test

import (
	"io"
	"net/http"
	"net/http/httptrace"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAnIdleConnectionOutlastsAClientsPoolAndThenEnds(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		transport := hubtest.Transport()
		transport.IdleConnTimeout = 0
		defer transport.CloseIdleConnections()
		for _, c := range []struct {
			idle     time.Duration
			isReused bool
		}{{0, false}, {90 * time.Second, true}, {3 * time.Minute, false}} {
			time.Sleep(c.idle)
			var conn httptrace.GotConnInfo
			ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) { conn = got }})
			request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+p.Addresses.HTTP+"/v2/topology", nil)
			if err != nil {
				t.Fatal(err)
			}
			response, err := transport.RoundTrip(request)
			if err != nil {
				t.Fatal(err)
			}
			_, _ = io.Copy(io.Discard, response.Body) // A failure shows as a new connection.
			response.Body.Close()
			if conn.Reused != c.isReused {
				t.Errorf("after %v, reused is %v", c.idle, conn.Reused)
			}
		}
	})
}
