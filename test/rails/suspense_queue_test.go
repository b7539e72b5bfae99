//go:build integration || slow

package rails

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestTheSuspenseQueueHasWhatIsStillThere(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		typo := func(receipt, amount string) string {
			return h.accepted(h.report(receipt, `"account":"typo","note":"School fees"`, amount))
		}
		assigned, refunded, open := typo("IN-1", "20"), typo("IN-2", "50"), typo("IN-3", "1234.50")
		h.expectAt("/api/v1/suspense?tenant=greenbank", assigned, refunded, open)

		const part = `{"reason":"r","amount":{"amount":"20.00","currency":"USD"}}`
		h.Ask(http.MethodPost, "/api/v1/transfers/"+open+"/assign", `{"reason":"r","account":"another-typo"}`, asJSON)
		h.Ask(http.MethodPost, "/api/v1/transfers/"+assigned+"/assign", `{"reason":"r","account":"green-shop"}`, asJSON)
		h.Ask(http.MethodPost, "/api/v1/transfers/"+refunded+"/refund", part, asJSON)
		h.expectAt("/api/v1/suspense", `"remaining":{"amount":"30.00"`, `"remaining":{"amount":"1234.50","currency":"USD"},"assignable":true`)
		h.Ask(http.MethodPost, "/api/v1/transfers/"+refunded+"/refund", strings.Replace(part, "20", "30", 1), asJSON)
		testkit.Eventually(t, "one payment is left", func() bool {
			queue := h.run("transfer", "suspense")
			return strings.Contains(queue, open) && strings.Count(queue, "typo") == 1
		})
		h.expectAt("/api/v1/transfers/"+assigned, "has since left the suspense account")
		h.expectAt("/api/v1/transfers.csv", ",incoming,acme,IN-3,,\n", ",assignment,,,,\n")
		h.expectAt("/api/v1/overview?tenant=greenbank", `"COMMITTED":6`, `"count":6,"amount":"1374.50"`)
		for _, printed := range []string{"1,234.50 USD", "1\u202f234,50", open + ":credit", "green-suspense", "school fees", "IN-3"} {
			h.expectAt("/api/v1/search?q="+url.QueryEscape(printed), `"transactionId":"`+open)
		}
	})
}
