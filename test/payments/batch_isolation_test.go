//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestBatchesThatHangDoNotDelayAnotherTenant(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		payWithLegs(t, p, "so that bluebank's customer can pay", "5.00")
		const open = "account open clerk --tenant bluebank --holder Clerk --currency USD --alias MSISDN:27713800001 --reason test"
		if code, out, errs := p.Command(strings.Fields(open)...); code != 0 {
			t.Fatal(out, errs)
		}
		setFaults(t, p, dev.Fault{Kind: "stall", Target: "greenbank/hold", Share: 1, Delay: "25s"})
		for i := range 8 {
			sendBatch(t, p, fmt.Sprint("hanging-", i), payroll(slices.Repeat([]int{1 + i}, 100)...))
		}
		time.Sleep(time.Second)

		const wage = `[{"requestId":"1","debitParty":[{"key":"msisdn","value":"` + dev.Payee + `"}],"payeeDfspId":"bluebank",
			"creditParty":[{"key":"msisdn","value":"27713800001"}],"amount":"1.00","currency":"USD"}]`
		const asBluebank = "Platform-TenantId: " + dev.PayeeBank
		var created struct{ PollingPath string }
		a := p.Ask(http.MethodPost, "/batchtransactions", wage, asBluebank, "X-CorrelationID: wage", "Content-Type: application/json")
		a.JSON(t, &created)
		time.Sleep(2 * time.Second)
		if summary := p.Ask(http.MethodGet, created.PollingPath, "", asBluebank).Body; !strings.Contains(summary, `"successful":1,`) {
			t.Errorf("the other tenant's batch: %s", summary)
		}
	})
}

func TestRowsOutlastAnOutageOfTheirAccountSystem(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		setFaults(t, p, dev.Fault{Kind: "error-5xx", Target: "greenbank/*", Share: 1})
		batch := sendBatch(t, p, "wages", payroll(slices.Repeat([]int{1}, 30)...))
		time.Sleep(6 * time.Minute)
		setFaults(t, p)
		time.Sleep(2 * time.Minute)
		expectBatch(t, p, batch, `"successful":30,`)
		expectMoney(t, p, money(30))
	})
}
