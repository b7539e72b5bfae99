//go:build integration || slow

package rails

import (
	"fmt"
	"io"
	"net/http"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// commandsIn counts the engine's commands during a period. They include the polls of idle workers.
func commandsIn(h *hub, period time.Duration) int {
	cost := h.Cost(func() { time.Sleep(period - time.Second) }) // Cost waits for another second
	h.t.Log(period, cost)
	return cost.Commands
}

func TestACallbackLeavesWhenItsPaymentChanges(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{rail: ", pollEvery: 1h"})
		arrivals := make(chan time.Time, 1)
		receiver := hubtest.NewServer(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { arrivals <- time.Now() }))
		const period = 250 * time.Second // longer than one delivery of the check waits
		idle := commandsIn(h, period)
		h.adapter.respond(pending, pending)
		h.payOut("10", "X-CallbackURL: "+receiver.URL)
		h.payOut("10", "X-CallbackURL: "+receiver.URL) // still waits when the hub stops
		address := h.awaitOrder().CallbackURL
		if n := commandsIn(h, period) - idle; n > 250 {
			t.Errorf("two waiting callbacks cost %d commands", n)
		}

		h.adapter.respond(pending, done)
		changed := time.Now()
		h.callBack(address)
		if late := testkit.Receive(t, "the callback", arrivals).Sub(changed); late > 250*time.Millisecond {
			t.Errorf("the callback came %s after the change", late)
		}
		stopping := time.Now()
		if code, took := h.End(syscall.SIGTERM), time.Since(stopping); code != 0 || took > 3*time.Second {
			t.Errorf("the hub stopped with code %d after %s", code, took)
		}
	})
}

func TestACallbackOutlivesTheNodeThatWaitedForIt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		acme := &adapter{onSend: pending, onQuery: pending, capabilities: `{"operations":["payout"],"idempotent":true}`}
		args := greenbankWith(fmt.Sprintf("rails: [{id: acme, kind: http, url: %q}]", hubtest.NewServer(t, acme).URL))
		h := startDev(t, args...)
		header, states := listen(t)
		h.payOut("10", header)
		time.Sleep(time.Second)
		h.End(syscall.SIGKILL)
		killed := time.Now()
		acme.respond(done, done)
		dev.Start(t, h.Data, args...)
		testkit.Contains(t, "COMMITTED", states)
		late := time.Since(killed)
		if t.Log(late); late > time.Minute {
			t.Errorf("the callback came %s after the crash", late)
		}
	})
}

func TestCallbacksBackOffBehindAReceiverThatHangs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const callbacks = 32
		h := start(t, setup{})
		receiver := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice that the hub has hung up
			select {
			case <-r.Context().Done():
			case <-t.Context().Done():
			}
		}))
		idle := commandsIn(h, 30*time.Second)
		h.adapter.respond(done, done)
		for range callbacks {
			h.await(h.payOut("1", "X-CallbackURL: "+receiver.URL), "COMMITTED")
		}
		if n := commandsIn(h, 30*time.Second) - idle; n > 20*callbacks {
			t.Errorf("half a minute costs %d commands", n)
		}
	})
}
