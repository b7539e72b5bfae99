//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAFileForThePortalIsWorkUntilItIsDownloaded(t *testing.T) {
	hubtest.Run(t, "portal", func(t *testing.T) {
		var p isoPayroll
		p.v1Client, _ = v1Clients(startDev(t, "--hub.tenants", fmt.Sprintf(isoRail, bankAccount, "portal: true", "sunday")))
		const payee = `{"type":"IBAN","id":"NL30MOCK0000000005","name":"Ada Obi","institution":"acme"}`
		p.payment(createPayment, v1Order(greenParty, payee, "100", ""))
		p.sealNow()
		id := p.awaitSubmission("SEALED")
		download := "/api/v1/submissions/greenbank/acme/" + id + "/download"
		p.expectAt("/api/v1/work", `"kind":"files","count":1`)
		p.expectAt("/api/v1/work/items?kind=files", `"amount":"100.00"`, `"path":"`+download+`","body":{},"inputs":[],"needsReason":false`)

		if got := p.Ask(http.MethodPost, download, "{}", "Content-Type: application/json"); got.Status != http.StatusOK {
			t.Fatalf("the offer gets %d %s", got.Status, got.Body)
		}
		p.expectAt("/api/v1/work/items", `"items":[]`)
	})
}
