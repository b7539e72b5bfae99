//go:build integration || slow

package payments_test

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestALocalPaymentIsOneInstance(t *testing.T) {
	for name, flags := range map[string]func(*testing.T) []string{"ledger": func(*testing.T) []string { return nil }, "Fineract": onFineract} {
		hubtest.Run(t, name, func(t *testing.T) {
			p := dev.StartWithoutLegs(t, "", flags(t)...)
			p.ExpectInstances("local-transfer:1", func() {
				if end, _ := p.AwaitEnd(p.Begin("one", dev.TransferBody("10.50", "USD"))); end.TransferState != "COMMITTED" {
					t.Errorf("the payment is %s", end.TransferState)
				}
			})
		})
	}
}
