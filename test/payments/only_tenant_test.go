//go:build integration || slow

package payments_test

import (
	"net/http"
	"path"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTheOnlyTenantFindsItsOwnCustomerByPhoneNumber(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--hub.tenants", "[greenbank]")
		const open = "account open ben --tenant greenbank --holder Ben --currency USD --reason test --alias MSISDN:" + dev.Payee
		if code, out, errs := p.Command(strings.Fields(open)...); code != 0 {
			t.Fatal(out, errs)
		}
		order := dollarFrom("MSISDN:" + dev.Payer)
		if end, _ := p.AwaitEnd(path.Base(createAt(t, p, "/v1/payments", "single", "{"+order+"}"))); end.TransferState != "COMMITTED" {
			t.Errorf("a single payment: %+v", end)
		}
		expectBatch(t, p, sendBatch(t, p, "wages", payroll(200)), `"successful":1,`)
		expectAt(t, p, "/v1/parties/MSISDN/"+dev.Payee, "Ben")

		// An account number may be that of another bank's customer.
		toAccount := strings.Replace(order, `"MSISDN","id":"`+dev.Payee, `"ACCOUNT_ID","id":"ben`, 1)
		got := p.Ask(http.MethodPost, "/v1/payments", "{"+toAccount+"}",
			"Platform-TenantId: greenbank", "Content-Type: application/json", "Idempotency-Key: account")
		if got.Status != http.StatusBadRequest || !strings.Contains(got.Body, "to.institution") {
			t.Errorf("an account without its institution: %d %s", got.Status, got.Body)
		}
	})
}
