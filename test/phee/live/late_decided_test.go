//go:build slow

package live

import (
	"net/http"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/sim/gsmasim"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAnOperatorDecidesAPayoutWhoseLateSuccessWasDismissed(t *testing.T) {
	for decision, want := range map[string]struct {
		state contract.State
		money string
	}{
		"done":     {contract.Committed, walletPaid},
		"rejected": {contract.Aborted, bothHaveIt}, // the payout was recovered outside payhub
	} {
		hubtest.Run(t, decision, func(t *testing.T) {
			w := payWallet(t, contract.LateOperator, "PT0.1S", gsmasim.Pending).send()
			w.ends(contract.InDoubt)
			w.provider.Settle()
			w.order("/inbox/" + w.atDesk("its instance has ended") + "/dismiss")
			w.has(w.checkHold(), "the late success was dismissed")
			a := w.Ask(http.MethodPost, "/api/v1/transfers/"+w.id+"/decide", `{"decision":"`+decision+`","reason":"settled with the provider"}`,
				"Content-Type: application/json", "X-Operator: grace")
			if a.Status/100 != 2 {
				t.Fatalf("%d %s", a.Status, a.Body)
			}
			w.is(want.state, want.money)
		})
	}
}
