//go:build integration || slow

package payments_test

import (
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The check of the fee account is a job of the flow, which does not wait at its place's gate.
func TestAFeeHookOutlastsAnOutageOfTheAccountSystem(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startHooks(t, feeHook, "")
		setFaults(t, h.Process, dev.Fault{Kind: "error-5xx", Target: "greenbank/quote", Share: 1})
		id := h.Begin("during the outage", dev.TransferBody("50.00", "USD"))
		time.Sleep(2 * time.Minute)
		setFaults(t, h.Process)
		h.expectEnd(id, "COMMITTED")
		h.expectBalances("949.25", "50.00", "0.75")
	})
}
