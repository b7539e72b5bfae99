//go:build integration || slow

package payments_test

import (
	"net/http"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The hashes of /channel differ from those of /v1, but both derive the same id from a key.
func TestPaymentCreatePaysOnceForAKeyOfEitherAPI(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		run := shell(t, p)
		const pay = "transfer create --payer 27710101999 --payee 27713803912 --currency USD --watch "
		const atChannel = `{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"}},` +
			`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27713803912"}},"amount":{"amount":"1.00","currency":"USD"}}`
		p.Begin("old", atChannel)
		run(pay+"--id old --amount 1.00", 1, "HTTP 409")
		run(pay+"--id old --amount 2.00", 1, "HTTP 409")

		run(pay+"--id new --amount 4.00", 0, "COMMITTED")
		run(pay+"--id new --amount 4.00", 0, "after 27710101999: 995.00 USD")
		const order = `{"from":{"type":"MSISDN","id":"27710101999"},"to":{"type":"MSISDN","id":"27713803912"},"amount":"4.00","currency":"USD"}`
		repeat := p.Ask(http.MethodPost, "/v1/payments", order,
			"Content-Type: application/json", "Platform-TenantId: greenbank", "Idempotency-Key: new")
		if repeat.Header.Get("Idempotent-Replayed") != "true" {
			t.Errorf("the command did not use /v1: %d %s", repeat.Status, repeat.Body)
		}
	})
}
