//go:build integration || slow

package payments_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAnOperatorEndsTheDoubtAfterDismissingALateSuccess(t *testing.T) {
	for _, channel := range []string{"mojaloop", "gsma"} {
		hubtest.Run(t, channel, func(t *testing.T) {
			h := startCustom(t, "book_hold")
			id, job := h.pay("settled outside")
			h.cancel(job)
			setFaults(t, h.Process, dev.Fault{Kind: "error-5xx", Target: "bluebank/status", Share: 1})
			message := lateSuccessOver(t, h.Process, channel, dev.PayerBank, id)
			testkit.Contains(t, message, func() string { return h.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").Body })
			atDesk(t, h.Process, message, "dismiss")
			time.Sleep(untilSwept)
			expectListed(t, h.Process, id, "IN_DOUBT")
			act(t, h.Process, "transfers/"+id+"/decide", `{"decision":"done","reason":"seen in the books"}`, "grace")
			if end, _ := h.AwaitEnd(id); end.TransferState != "COMMITTED" {
				t.Errorf("the payment is %s %+v", end.TransferState, end.ErrorInformation)
			}
			expectListed(t, h.Process, id, "COMMITTED")
			expectMoney(t, h.Process, money(1000))
		})
	}
}
