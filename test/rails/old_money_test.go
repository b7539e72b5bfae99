//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// collectLongAgo returns a collection with the receipt R-1 that has left the engine, and the fields of a report of its money.
func collectLongAgo(t *testing.T, args ...string) (h *hub, id, fields string) {
	h = start(t, setup{args: append(args, "--engine.idempotency.retention", "1m")})
	fields = paidNow()
	id = h.collect("acme", "green-shop", "25")
	h.await(id, "COMMITTED")
	time.Sleep(4 * time.Minute)
	return h, id, fields
}

func paidNow() string {
	return fmt.Sprintf(`"account":"green-shop","paidAt":%q`, time.Now().Format(time.RFC3339))
}

func TestMoneyThatIsOlderThanEveryRecordIsHeld(t *testing.T) {
	for _, setting := range []string{"--operations.store=none", "--operations.retention=1h"} {
		hubtest.Run(t, setting, func(t *testing.T) {
			h, _, old := collectLongAgo(t, setting)
			time.Sleep(time.Hour)
			h.await(h.accepted(h.report("R-2", paidNow(), "7")), "COMMITTED")
			again := h.accepted(h.report("R-1", old, "25"))
			time.Sleep(time.Second)
			if got := h.Show(again); got.Code() != "IN_DOUBT" {
				t.Errorf("the report of the old money is %s", got.TransferState)
			}
			h.expectBooks("green-1 1000.00, green-shop 32.00")
		})
	}
}

func TestOnlyAReportOfOldMoneyWaitsForTheStore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, collection, old := collectLongAgo(t)
		store := testkit.OpenDatabase(t, "sqlite", filepath.Join(h.Data, "operations.db"))
		rename := func(from, to string) {
			if _, err := store.Exec("ALTER TABLE " + from + " RENAME TO " + to); err != nil {
				t.Fatal(err)
			}
		}

		rename("payment_names", "unreadable")
		if a := h.report("R-1", old, "25"); a.Status != http.StatusServiceUnavailable {
			t.Errorf("without the store, the report gives %d %s", a.Status, a.Body)
		}
		h.await(h.accepted(h.report("R-2", paidNow(), "7")), "COMMITTED")

		rename("unreadable", "payment_names")
		if id := h.accepted(h.report("R-1", old, "25")); id != collection {
			t.Errorf("the report has the payment %s, want %s", id, collection)
		}
		h.expectBooks("green-1 1000.00, green-shop 32.00")
	})
}

func TestConnectorsWithoutAStoreRefundNoOldMoneyThatIsReversed(t *testing.T) {
	for name, wantSends := range map[string]int{"reversed": 0, "not reversed": 1} {
		withHub(t, name, setup{args: []string{"--engine.idempotency.retention", "1m"}}, func(h *hub) {
			h.accepted(h.report("RCP1", `"account":"green-1"`, "60.00"))
			id := h.find("RCP1")
			time.Sleep(3 * time.Minute) // The deposit leaves the engine.
			h.onRail("pause", "acme")
			h.accepted(h.post("/channel/transfer/"+id+"/refund", "refund", `{}`))
			h.expectBooks("green-1 1060.00 (held 60.00)")

			tenants := fmt.Sprintf("[{id: greenbank, rails: [{id: acme, kind: http, url: %q, incomingKeys: [%q]}]}, bluebank]",
				h.adapter.url, incomingKey)
			h.End(syscall.SIGTERM)
			h.Process = dev.StartCommand(h.t, h.Data, "dev", "--data", h.Data, "--hub.tenants", tenants,
				"--roles", "[engine, gateway, hub]", "--engine.idempotency.retention", "1m")
			if name == "reversed" {
				pushReturn(h, "providerReference", "RCP1", "RT1", "60")
				awaitExceptions(h, 1)
			}
			dev.StartCommand(h.t, h.t.TempDir(), "server", "--engine.data", h.Data, "--hub.tenants", tenants,
				"--roles", "[connectors]", "--hub.gateway", h.Addresses.GRPC)
			h.onRail("resume", "acme")
			time.Sleep(2 * time.Minute)
			h.expectSends(wantSends)
		})
	}
}
