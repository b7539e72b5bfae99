//go:build integration || slow

package payments_test

import (
	"bytes"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestPaymentEventsAcrossARestartAndALateBooking(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		dir, plain := t.TempDir(), t.TempDir()
		args := []string{"--exporters", fmt.Sprintf("[{kind: file, dir: %q, payments: true, filter: {include: [journal]}}, {kind: file, id: plain, dir: %q}]", dir, plain)}
		states := func() string {
			all, _ := exportedStates(dir)
			return strings.Join(all, " ")
		}
		h := startCustom(t, "book_hold", args...)
		_, job := h.pay("exported")
		time.Sleep(10 * time.Second) // until the exporter has acknowledged
		h.Process = h.Again(syscall.SIGTERM, args...)
		h.gateway = gatewaypb.NewGatewayClient(h.Dial())
		h.cancel(job)
		time.Sleep(untilSwept)
		testkit.Contains(t, "COMMITTED", states)
		if got := states(); got != "RECEIVED RESERVED IN_DOUBT COMMITTED" {
			t.Errorf("the events are %s", got)
		}
		_, text := exportedStates(dir)
		for _, personal := range []string{dev.Payer, dev.Payee, "green-1", "blue-1"} {
			if at := bytes.Index(text, []byte(personal)); at >= 0 {
				t.Errorf("the export has %s: %s", personal, text[max(0, at-200):at])
			}
		}
		if events, text := exportedStates(plain); len(events) > 0 || len(text) == 0 || bytes.Contains(text, []byte(`"JOURNAL"`)) {
			t.Errorf("a stream without the setting has events %v or journal entries", events)
		}
		key := strings.TrimSpace(dev.Run(t, nil, "audit", "key", "--data", h.Data).Out)
		if r := dev.Run(t, nil, "audit", "verify", dir, "--exporter", "file", "--public-key", key, "--management-address", h.Addresses.Management); r.Code != 0 {
			t.Errorf("audit verify: %+v", r)
		}
	})
}

func TestAPaymentWithoutProgressGetsAnIncident(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "credit_payee", "--hub.stallTimeout", "5s")
		id, job := h.pay("stalled")
		open := func() string { return h.Ask("GET", "/api/v1/incidents?state=OPEN", "").Body }
		testkit.Contains(t, "no progress for 5s", open)
		expectListed(t, h.Process, id, "IN_DOUBT")

		act(t, h.Process, "transfers/"+id+"/retry", `{"reason":"the worker is on its way"}`, "grace")
		if got := h.Show(id); got.TransferState != "RESERVED" || got.CompletedTimestamp != nil {
			t.Errorf("after the incident was resolved the payment is %+v", got)
		}
		expectListed(t, h.Process, id, "RESERVED")
		expectListed(t, h.Process, id, "IN_DOUBT")

		h.complete(job, "")
		expectListed(t, h.Process, id, "COMMITTED")
		if strings.Contains(open(), "no progress") {
			t.Errorf("an incident is left: %s", open())
		}
	})
}
