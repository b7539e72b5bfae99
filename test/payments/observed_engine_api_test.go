//go:build integration || slow

package payments_test

import (
	"net/http"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestBatchModificationLeavesNoMoneyInDoubtBehind(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		v := v2{T: t, hub: dev.StartWithoutLegs(t, "")}
		setFaults(t, v.hub, dev.Fault{Kind: "answer-lost-after-commit", Target: "bluebank/credit", Count: 1}, dev.Fault{Kind: "error-5xx", Target: "bluebank/status", Share: 1})
		v.hub.Await(v.hub.Begin("doubt", dev.TransferBody("7.00", "USD")), inDoubtSince(t, v.hub))
		var found struct{ Items []struct{ ElementID string } }
		testkit.Eventually(t, "the payment waits", func() bool {
			v.ask("POST /v2/element-instances/search", `{"filter":{"state":"ACTIVE","processDefinitionId":"local-transfer","type":"CALL_ACTIVITY"}}`).JSON(t, &found)
			return len(found.Items) > 0
		})
		v.must(http.StatusConflict, "POST /v2/process-instances/modification",
			`{"filter":{},"moveInstructions":[{"sourceElementId":"`+found.Items[0].ElementID+`","targetElementId":"release_hold"}]}`)
	})
}
