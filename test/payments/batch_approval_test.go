//go:build integration || slow

package payments_test

import (
	"net/http"
	"path"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAHeldBatchNeedsASecondOperatorIfConfigured(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--operations.fourEyes", "[approve-batch]",
			"--hub.tenants", "[{id: greenbank}, bluebank]")
		file, _ := wages(1)
		is := func(batch, status string) {
			t.Helper()
			awaitBatch(t, p, batch, func(s batchSummary) bool { return s.Status == status })
		}
		decide := func(batch, verb string, want int) (actionID string) {
			t.Helper()
			var acted struct{ Action struct{ ID string } }
			route := "/api/v1/batches/" + path.Base(batch) + "/" + verb
			a := p.Ask(http.MethodPost, route, `{"reason":"as agreed"}`, "Content-Type: application/json", "X-Operator: maker")
			if a.JSON(t, &acted); a.Status != want {
				t.Fatalf("%s: %d %s, want %d", verb, a.Status, a.Body, want)
			}
			return acted.Action.ID
		}
		is(sendBatch(t, p, "first", file), "COMPLETED")

		again := sendBatch(t, p, "again", file)
		approval := "actions/" + decide(again, "approve", http.StatusAccepted) + "/approve"
		if a := p.Ask(http.MethodPost, "/api/v1/"+approval, `{"reason":"mine"}`, "Content-Type: application/json", "X-Operator: maker"); a.Status != http.StatusConflict {
			t.Errorf("the maker approved: %d %s", a.Status, a.Body)
		}
		is(again, "HELD")
		if a := p.Ask(http.MethodGet, "/api/v1/batches/"+path.Base(again)+"/result.csv", ""); !strings.Contains(a.Body, "has no result yet") {
			t.Errorf("the result of a held batch: %d %s", a.Status, a.Body)
		}
		act(t, p, approval, `{"reason":"a second wage run"}`, "checker")
		is(again, "COMPLETED")
		decide(again, "approve", http.StatusConflict) // it waits for no approval any more

		mistake := sendBatch(t, p, "mistake", file)
		approval = "actions/" + decide(mistake, "approve", http.StatusAccepted) + "/approve"
		decide(mistake, "reject", http.StatusOK) // one operator may stop a payment
		testkit.Eventually(t, "the rejection ends the approval", func() bool {
			action := p.Ask(http.MethodGet, "/api/v1/"+path.Dir(approval), "").Body
			return strings.Contains(action, `"state":"REFUSED"`) && strings.Contains(action, "the batch was discarded")
		})
		is(mistake, "CANCELLED")
		expectMoney(t, p, money(2))
	})
}
