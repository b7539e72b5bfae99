//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAPayoutByAFlowsOwnTaskReconcilesAndItsCallbackIsNoException(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.StartWithoutLegs(t, "")
		h := customHub{p, t, gatewaypb.NewGatewayClient(p.Dial())}
		h.deploy(strings.Replace(string(retiredflows.BPMN(retiredflows.LocalTransfer)), `type="ams.credit"`, `type="`+customJob+`"`, 1))
		id, job := h.pay("own")
		h.complete(job, `{"result":{"outcome":"done","reference":"ACME-1"}}`)
		expectListed(t, p, id, "COMMITTED")
		p.ExpectReconciled(dev.PayerBank, "Reference,Debit,Credit,Currency\nACME-1,10.00,,USD\n")
		if breaks := p.Reconcile(dev.PayeeBank, "").Breaks; len(breaks) > 0 {
			t.Errorf("the payee's tenant has the breaks %+v", breaks)
		}

		for _, amount := range []string{"10", "11"} {
			body := fmt.Sprintf(`{"tenant":"greenbank","channel":"gsma","source":"acme","name":"paid-%[2]s","key":%[1]q,"id":"callback-%[2]s",
				"aliases":[{"api":"transfer","key":%[1]q}],"facts":{"state":"completed","amount":{"amount":%[2]q,"currency":"USD"}}}`, id, amount)
			if got := p.Ask(http.MethodPost, "/inbox/v1/messages", body, "Content-Type: application/json"); got.Status/100 != 2 {
				t.Fatalf("the callback: %d %s", got.Status, got.Body)
			}
		}
		time.Sleep(5 * time.Second)
		var queue ops.List[ops.Inbound]
		p.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").JSON(t, &queue)
		if len(queue.Items) != 1 || queue.Items[0].Name != "paid-11" {
			t.Errorf("the exception queue has %+v", queue.Items)
		}
	})
}
