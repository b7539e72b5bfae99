//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTheCommandLineCancelsPaymentsAndListsBatches(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--hub.tenants", "[{id: greenbank}, bluebank]")
		const row = `{"from":{"type":"MSISDN","id":"27710101999"},"to":{"type":"MSISDN","id":"27713803912"},"amount":"1","currency":"USD"`
		create := func(path, key, body string) string {
			a := p.Ask(http.MethodPost, path, body, "Content-Type: application/json", "Platform-TenantId: greenbank", "Idempotency-Key: "+key)
			time.Sleep(2 * time.Second)
			return firstID(t, a)
		}
		scheduled := fmt.Sprintf(`%s,"executeAt":%q}`, row, time.Now().Add(time.Hour).UTC().Format(time.RFC3339))
		byClient, byOperator := create("/v1/payments", "a", scheduled), create("/v1/payments", "b", scheduled)
		expectOutput(t, p, "payment cancel "+byClient+" --tenant greenbank", "ABORTED")
		expectOutput(t, p, "payment cancel "+byOperator+" --reason test", "DONE")
		time.Sleep(2 * time.Second)
		expectOutput(t, p, "payment list --state failed", byOperator)

		paid := create("/v1/payments", "c", row+"}")
		for _, flag := range []string{"--tenant=greenbank", "--reason=test"} {
			if code, out, problem := p.Command("payment", "cancel", paid, flag); code != 1 {
				t.Errorf("the cancellation of a paid payment with %s exits with %d: %s%s", flag, code, out, problem)
			}
		}

		first, duplicate := create("/v1/batches", "d", `{"payments":[`+row+`}]}`), create("/v1/batches", "e", `{"payments":[`+row+`}]}`)
		expectOutput(t, p, "batch list", first+" COMPLETED")
		expectOutput(t, p, "batch list --tenant greenbank", duplicate+" HELD")
		expectOutput(t, p, "batch list --state held", duplicate)
		expectOutput(t, p, "batch list --state completed --limit 1", first)
	})
}
