//go:build integration || slow

package payments_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTransferShowFindsAPaymentOfAnyTenant(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		p.AwaitEnd(p.Begin("there", dev.TransferBody("2.00", "USD")))
		back := strings.NewReplacer(dev.Payer, dev.Payee, dev.Payee, dev.Payer).Replace(dev.TransferBody("1.00", "USD"))
		var created struct{ TransactionID string }
		p.Ask(http.MethodPost, "/channel/transfer", back, "Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: back", "Content-Type: application/json").JSON(t, &created)
		testkit.Contains(t, "COMMITTED", func() string {
			_, out, errs := p.Command("transfer", "show", created.TransactionID)
			return out + errs
		})
	})
}

func TestTransferShowGivesARefundTheStateOfItsPayment(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		original := payWithLegs(t, p, "original", "2.00")
		testkit.Contains(t, `"state":"COMMITTED"`, func() string { return p.Ask(http.MethodGet, "/api/v1/transfers/"+original, "").Body })
		_, out, errs := p.Command("transfer", "refund", original, "--reason", "returned", "--watch")
		refund := regexp.MustCompile(`the refund (\S+) is`).FindStringSubmatch(out)
		if refund == nil {
			t.Fatal(out, errs)
		}
		testkit.Contains(t, refund[1]+": COMMITTED", func() string {
			_, out, errs := p.Command("transfer", "show", refund[1])
			return out + errs
		})
	})
}
