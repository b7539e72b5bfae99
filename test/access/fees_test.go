//go:build integration || slow

package access

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestALimitedKeyReturnsFeesOnlyIfItsTenantAllowsIt(t *testing.T) {
	for fees, want := range map[string]int{"{}": http.StatusConflict, "{refundableByLimitedKeys: true}": http.StatusCreated} {
		hubtest.Run(t, fees, func(t *testing.T) {
			flows := t.TempDir()
			if err := os.WriteFile(filepath.Join(flows, "sharing.bpmn"), []byte(sharingFlow()), 0o600); err != nil {
				t.Fatal(err)
			}
			tenants := "[{id: greenbank, fees: " + fees + ", flows: {payment-transfer: sharing}}, bluebank, redbank]"
			h := startWith(t, newProvider(t), "--flows", flows, "--hub.tenants", tenants)
			caller := func(name string, flags ...string) func(request, body string) response {
				key, _ := h.command(nil, append([]string{"apikey", "create", name, "--tenant", "greenbank", "--file", h.keyFile()}, flags...)...)
				time.Sleep(time.Second)
				return func(request, body string) response {
					return h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", "Bearer "+key, "Idempotency-Key", name)
				}
			}
			bank, shop := caller("bank"), caller("shop", "--account", "ACCOUNT_ID/green-shop")
			const sale = `{"from":{"type":"MSISDN","id":"27710101999"},"to":{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"},` +
				`"amount":"10","currency":"USD"}`
			id := h.want(http.StatusCreated, bank("POST /v1/payments", sale)).field("id")
			time.Sleep(2 * time.Second)
			h.want(want, shop("POST /v1/payments/"+id+"/refunds", `{"amount":"5.00","returnFees":true}`))
		})
	}
}
