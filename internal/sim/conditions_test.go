//go:build integration || slow

package sim_test

import (
	"errors"
	"net"
	"net/http"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/testkit/memnet"
)

// Each case sends three requests in a row after a second, and one more after the faults have ended.
func TestConditionsLastForTheirTime(t *testing.T) {
	for name, c := range map[string]struct {
		faults []sim.Fault
		want   string
	}{
		"a closed port": {[]sim.Fault{{Kind: sim.Refused}}, "refused 0s, refused 0s, refused 0s, 404 0s"},
		"a hang":        {[]sim.Fault{{Kind: sim.Hang}}, "failed 9s, failed 9s, failed 9s, 404 0s"},
		"a rate limit":  {[]sim.Fault{{Kind: sim.Busy, PerSecond: 2}}, "404 0s, 404 0s, 429 0s, 404 0s"},
		"latency and an outage": {
			[]sim.Fault{{Kind: sim.Latency, Delay: "2s", MaxDelay: "3s"}, {Kind: "unavailable"}}, "503 2s, 503 2s, 503 2s, 404 0s",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				get := serveShop(t, c.faults)
				time.Sleep(time.Second)
				got := []string{get(), get(), get()}
				time.Sleep(time.Minute)
				if got := strings.Join(append(got, get()), ", "); got != c.want {
					t.Errorf("got %s, want %s", got, c.want)
				}
			})
		})
	}
}

// serveShop injects faults for a minute. get returns the outcome of a request and its whole seconds.
func serveShop(t *testing.T, plan []sim.Fault) (get func() string) {
	t.Cleanup(network.Replace(&memnet.Network{}))
	faults := sim.NewFaults(nil, nil, shop)
	for _, fault := range plan {
		fault.Target, fault.Share, fault.For = "shop/*", 1, "1m"
		if _, err := faults.Add(fault); err != nil {
			t.Fatal(err)
		}
	}
	bound, err := network.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: sim.NewFront(shop, faults).Serve(http.NotFoundHandler())}
	go server.Serve(faults.Listener(shop.Name, bound))
	t.Cleanup(func() { server.Close() })
	transport := &http.Transport{DialContext: network.Dialer(&net.Dialer{}), DisableKeepAlives: true}
	client := &http.Client{Timeout: 9 * time.Second, Transport: transport}
	return func() string {
		start, outcome := time.Now(), "failed"
		if response, err := client.Get("http://" + bound.Addr().String()); err == nil {
			response.Body.Close()
			outcome = strconv.Itoa(response.StatusCode)
		} else if errors.Is(err, syscall.ECONNREFUSED) {
			outcome = "refused"
		}
		return outcome + " " + time.Since(start).Truncate(time.Second).String()
	}
}
