//go:build integration || slow

package payments_test

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/internal/sim/amskit/bank"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAReleasedFlowsFeeIsNoBreakAtAnHTTPAdapter(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		core := bank.NewCore()
		for account, phone := range map[string]string{"green-1": dev.Payer, "fees": "27710000001"} {
			if _, err := core.Open(account, bank.Account{Name: "holder", MSISDN: phone, Currency: "USD", Balance: "1000"}); err != nil {
				t.Fatal(err)
			}
		}
		books := hubtest.NewServer(t, bank.Handler(core, false))
		h := startBound(t, fmt.Sprintf("accountSystem: {kind: http, url: %q}, %s, %s", books.URL, feeHook, bindsLocalTransfer), "")
		h.DeployRetiredFlows()
		expectListed(t, h.Process, h.Begin("fee", dev.TransferBody("50.00", "USD")), "COMMITTED")
		if r := h.Reconcile(dev.PayerBank, ""); len(r.Breaks) > 0 || r.Result.Totals[0].BooksFees.Amount != "0.75" {
			t.Errorf("the result is %+v with the breaks %+v", r.Result, r.Breaks)
		}
	})
}
