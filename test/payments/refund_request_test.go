//go:build integration || slow

package payments_test

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAMerchantRefundsAPaidRequestByItsID(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", shortRetention...)
		other := payWithLegs(t, p, "so that the payee could afford more", "50.00")
		id := requestToPay(t, p, "invoice", "10.00").TransactionID
		expectRefund(t, p, id, "a part", "4.00", "COMMITTED")
		outliveRetention(t, p, other)
		expectRefund(t, p, id, "too much", "7.00", "ABORTED")
		expectRefund(t, p, id, "the rest", "6.00", "COMMITTED")
		expectMoney(t, p, money(5000))
	})
}
