//go:build integration || slow

package rails

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func script(expression, variable string) string {
	return `<scriptTask ID><extensionElements><z:script expression='=` + expression + `' resultVariable="` + variable + `"/>` +
		`</extensionElements></scriptTask>`
}

func TestAFlowLearnsTheOutcomeOfThePaymentFlowThatItCalls(t *testing.T) {
	pay := strings.Replace(checksCall, "payment-checks", "payment-between-accounts", 1)
	summary := script(`string join([paymentOutcome.state, string(paymentOutcome.void), paymentOutcome.failure.code], " ")`, "seen")
	cases := []struct{ name, flow, amount, want string }{
		{"paid", flowOf(t, "own", pay, summary), "10", "COMMITTED false"},
		{"declined", flowOf(t, "own", pay, summary), "5000", "ABORTED true INSUFFICIENT_FUNDS"},
		{"a flow's own variable", flowOf(t, "own", script(`{state: "mine"}`, "paymentOutcome"), pay, summary), "10", "mine"},
	}
	hubtest.Test(t, func(t *testing.T) {
		h := startDev(t, "--hub.tenants", "[{id: greenbank, "+ownFlow+"}, {id: bluebank}]")
		for _, c := range cases {
			deploy(h, c.flow)
			id := h.Begin(h.nextID(), dev.TransferBody(c.amount, "USD"))
			outcome(h, id)
			time.Sleep(2 * time.Second) // The operations store catches up.
			var listed struct{ ProcessInstanceKey string }
			h.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(t, &listed)
			got := h.Ask(http.MethodGet, "/api/v1/instances/"+listed.ProcessInstanceKey, "").Body
			if !strings.Contains(got, `"name":"seen","value":"`+c.want+`"`) {
				t.Errorf("%s: want %q in %s", c.name, c.want, got)
			}
		}
	})
}
