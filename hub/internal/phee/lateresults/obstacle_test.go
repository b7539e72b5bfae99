package lateresults

import (
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
)

func TestObstacleRulesOutWhatADecisionWouldReject(t *testing.T) {
	box := inbox.New(nil, inbox.WrapLateResults(Wrap))
	ended := sdk.InstanceView{Ended: true, Variables: []byte(`{"tenantId": "greenbank"}`)}
	collected := contract.Inbound{Facts: contract.Facts{Collected: true}}
	if why := box.Obstacle(contract.InboxCompensate, collected, ended); why != "" {
		t.Errorf("a late collection cannot be posted: %s", why)
	}
	if box.Obstacle(contract.InboxRefund, collected, ended) == "" {
		t.Error("money that a provider has collected can be reversed here")
	}
	if box.Obstacle(contract.InboxCompensate, collected, sdk.InstanceView{Variables: ended.Variables}) == "" {
		t.Error("a payment that still runs can be posted late")
	}
	if inbox.New(nil).Obstacle(contract.InboxCompensate, collected, ended) == "" {
		t.Error("an inbox that cannot read the payment allows a late posting")
	}
}
