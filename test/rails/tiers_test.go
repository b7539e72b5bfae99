//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/test/payments/dev"
)

func TestLimitsAndHooksFollowAnAccountsTier(t *testing.T) {
	const limit = `{period: day, amount: "%d", currency: USD, attribute: tier, value: "%d"}`
	settings := fmt.Sprintf(", payerLimits: ["+limit+", "+limit+"]", 30, 1, 100, 2)
	withHub(t, "under concurrency", setup{tenant: settings}, func(h *hub) {
		setTier := func(tier string) {
			h.run("account", "set", "green-1", "--tenant", "greenbank", "--attribute", "tier="+tier, "--reason", "a test", "--watch")
			h.expectAt("/api/v1/ledgers/greenbank/accounts", `"tier":"`+tier+`"`)
		}
		expectPaid := func(want int32) {
			h.t.Helper()
			var paid atomic.Int32
			var paying sync.WaitGroup
			for range 20 {
				key := h.nextID()
				paying.Go(func() {
					body := h.Ask(http.MethodPost, "/v1/payments", v1Order(greenParty, blueParty, "10", ""), asJSON, asGreenbank,
						"Idempotency-Key: "+key, "Prefer: wait=8").Body
					if strings.Contains(body, `"state":"COMMITTED"`) {
						paid.Add(1)
					}
					if strings.Contains(body, "tier") {
						h.t.Errorf("a caller sees the tier: %s", body)
					}
				})
			}
			paying.Wait()
			if paid.Load() != want {
				h.t.Errorf("%d payments of 10 are COMMITTED, want %d", paid.Load(), want)
			}
		}
		expectPaid(3) // An account without a tier gets both limits.
		setTier("7")
		expectPaid(0)
		setTier("2")
		expectPaid(7)
		if party := h.Ask(http.MethodGet, "/v1/parties/MSISDN/"+dev.Payer+"?institution=greenbank", "", asGreenbank); party.Status != 200 ||
			strings.Contains(party.Body, "tier") {
			h.t.Errorf("the lookup gives %d %s", party.Status, party.Body)
		}
	})
	withHub(t, "in a hook", setup{tenant: ", accountAttributes: [tier], hooks: {payer: {screening: {process: screen}}}"}, func(h *hub) {
		deploy(h, flowOf(h.t, "screen", `<scriptTask ID><extensionElements>`+
			`<z:script expression='=get value(payment.accountAttributes, "tier") = "2"' resultVariable="allowed"/>`+
			`</extensionElements></scriptTask>`))
		before := payTen(h)
		h.run("account", "set", "green-1", "--tenant", "greenbank", "--attribute", "tier=2", "--reason", "a test", "--watch")
		if after := payTen(h); before != "ABORTED SCREENING_REJECTED" || after != "COMMITTED" {
			h.t.Errorf("a payment is %s without the tier, and %s with it", before, after)
		}
	})
}
