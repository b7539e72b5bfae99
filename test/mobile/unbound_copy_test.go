//go:build integration || slow

package mobile

import (
	"net/http"
	"net/url"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAChangedCopyOfTheGSMATransferMustBeBound(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		w := startWallets(t)
		w.expectBindingIsRequired(retiredflows.GSMATransfer, "gsma-transfer: mobile-gsma-transfer", "/channel/gsma/transfer",
			gsmaBody(dev.Payee), func(payments int) { w.expect(payments, 0) })
	})
}

func TestAChangedCopyOfTheMPESACollectionMustBeBound(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := startShop(t)
		s.expectBindingIsRequired(retiredflows.MPESACollection, "mobile-{scheme}-collection", "/channel/collection",
			collectionBody("4711"), func(payments int) { s.expect(int64(payments), int64(payments)) })
	})
}

// expectBindingIsRequired pays once, and then upgrades to a hub with a changed copy of the flow, first without the binding.
func (h *hub) expectBindingIsRequired(flow, binding, path, body string, expectPaid func(payments int)) {
	earlier := h.post(path, body)
	h.await(earlier, "COMMITTED")
	h.DeployChangedCopy(flow)
	h.restart(h.flags)

	send := func(key string) dev.Answer {
		return h.Ask(http.MethodPost, path, body, "Content-Type: application/json", "Platform-TenantId: "+dev.PayerBank, "X-CorrelationID: "+key)
	}
	h.ExpectUnbound(send("p2"), binding)
	var repeated struct{ TransactionID string }
	a := send("p1")
	if a.JSON(h.t, &repeated); repeated.TransactionID != earlier {
		h.t.Errorf("the repeat gets %d %s, want %s", a.Status, a.Body, earlier)
	}
	time.Sleep(time.Minute)
	expectPaid(1)

	h.restart(dev.BindRetiredFlows(h.t, h.flags...))
	paid := h.await(h.post(path, body), "COMMITTED")
	var instance struct {
		ProcessDefinitionID      string
		ProcessDefinitionVersion int
	}
	h.Ask(http.MethodGet, "/v2/process-instances/"+paid.ProcessInstanceKey, "").JSON(h.t, &instance)
	if instance.ProcessDefinitionID != flow || instance.ProcessDefinitionVersion != 2 {
		h.t.Errorf("the payment ran %+v, want the copy of %s", instance, flow)
	}
	expectPaid(2)
}

func (h *hub) restart(flags []string) {
	h.End(syscall.SIGTERM)
	h.Process = dev.Start(h.t, h.Data, flags...)
	h.inside.Store(&url.URL{Scheme: "http", Host: h.Addresses.HTTP})
}
