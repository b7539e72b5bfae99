package rails

import (
	"net/http"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestACallbackLeavesWhenItsPaymentChanges(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{rail: ", pollEvery: 1h"})
		arrivals := make(chan time.Time, 1)
		receiver := hubtest.NewServer(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { arrivals <- time.Now() }))
		h.adapter.respond(pending, pending)
		h.payOut("10", "X-CallbackURL: "+receiver.URL)
		h.payOut("10", "X-CallbackURL: "+receiver.URL) // still waits when the hub stops
		address := h.awaitOrder().CallbackURL
		time.Sleep(250 * time.Second) // longer than one delivery of the check waits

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
