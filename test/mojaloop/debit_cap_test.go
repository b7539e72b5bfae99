package mojaloop

import (
	"testing"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTheDebitCapHasItsOwnErrorAndMetric(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSchemeWithoutLegs(t, map[string]any{"reserve": true})
		s.hub.SetNetDebitCap(dev.PayerBank, money.Amount{Minor: 10_00, Currency: "USD"})
		end, _ := s.AwaitEnd(s.Begin("one", dev.TransferBody("10.50", "USD")))
		if end.Code() != "PayerFspDebitCapReached" {
			t.Errorf("the payment ended with %+v", end.ErrorInformation)
		}
		s.awaitMetric(t, `payhub_mojaloop_debit_cap_rejections_total{tenant="greenbank"} 1`)
		awaitMoney(t, s, unpaid)
	})
}
