//go:build integration || slow

package mojaloop

import (
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// hits is how often a fault has struck.
func (s *scheme) hits(id string) int {
	faults := s.hub.Faults().List()
	return faults[slices.IndexFunc(faults, func(f simhub.Fault) bool { return f.ID == id })].Hit
}

func TestRejectingAHoldCheckQueriesTheScheme(t *testing.T) {
	for _, c := range []struct {
		name, state string
		answers     bool
		money       string
	}{
		{"committed", "COMMITTED", true, paid},
		{"aborted", "ABORTED", true, unpaid},
		{"expired without a response", "ABORTED", false, unpaid},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			s := newSchemeWithoutLegs(t, map[string]any{"reserve": true})
			id, silence := s.doubtful(t, c.state)
			s.cancel(t, id)
			lost := s.hits(silence)
			s.checkHold(t, id)
			testkit.Eventually(t, "the response to the check's own query is lost", func() bool { return s.hits(silence) > lost })
			if c.answers {
				s.hub.Faults().Remove(silence)
			}
			if err := s.client(t).Publish(t.Context(), sdk.Message{
				Name: contract.MessageOperatorDecision, CorrelationKey: contract.Key(id, contract.OpRelease), TimeToLive: time.Hour,
				Variables: contract.OperatorMessage{Operator: contract.OperatorDecision{Decision: contract.DecideRejected}},
			}); err != nil {
				t.Fatal(err)
			}
			time.Sleep(3 * time.Minute)
			awaitMoney(t, s, c.money)
			s.Await(id, func(t dev.Transfer) bool { return t.TransferState == c.state })
			s.CheckBooks()
		})
	}
}

// In the first release of mojaloop-transfer an operator's rejection leads straight to the release of the hold.
func TestRejectingAnInstanceOfTheReleasedFlowQueriesTheScheme(t *testing.T) {
	model, err := os.ReadFile("testdata/transfer-release-1.bpmn")
	if err != nil {
		t.Fatal(err)
	}
	for state, money := range map[string]string{"COMMITTED": paid, "ABORTED": unpaid} {
		hubtest.Run(t, state, func(t *testing.T) {
			s := newSchemeWithoutLegs(t, map[string]any{"reserve": true})
			if _, err := s.client(t).Deploy(t.Context(), sdk.Resource{Name: "transfer.bpmn", Content: model}); err != nil {
				t.Fatal(err)
			}
			id, silence := s.doubtful(t, state)
			s.awaitShown(t, id, "IN_DOUBT")
			testkit.Eventually(t, "the response to the flow's own query is lost, too", func() bool { return s.hits(silence) > 1 })
			s.hub.Faults().Remove(silence)
			order := func(path, body string) {
				if a := s.Ask(http.MethodPost, "/api/v1"+path, body, "Content-Type: application/json", "X-Operator: grace"); a.Status/100 != 2 {
					t.Fatalf("%s: %d %s", path, a.Status, a.Body)
				}
			}
			order("/transfers/"+id+"/decide", `{"decision":"rejected","reason":"a test"}`)
			if state == "COMMITTED" { // the flow has no way back to the booking
				time.Sleep(2 * time.Minute)
				awaitMoney(t, s, "green 1000.00 (held 10.50), blue 10.50")
				s.awaitShown(t, id, "IN_DOUBT")
				var shown struct{ ProcessInstanceKey string }
				s.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(t, &shown)
				order("/instances/"+shown.ProcessInstanceKey+"/cancel", `{"reason":"a test"}`)
				testkit.Contains(t, `"TERMINATED"`, func() string { return s.Ask(http.MethodGet, "/api/v1/instances/"+shown.ProcessInstanceKey, "").Body })
				s.checkHold(t, id)
			}
			awaitMoney(t, s, money)
			s.Await(id, func(t dev.Transfer) bool { return t.TransferState == state })
			s.CheckBooks()
		})
	}
}
