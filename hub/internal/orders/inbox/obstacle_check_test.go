package inbox

import (
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

func TestObstacleRulesOutWhatADecisionWouldReject(t *testing.T) {
	ended := sdk.InstanceView{Ended: true, Variables: []byte(`{"tenantId": "greenbank"}`)}
	collected := contract.Inbound{Facts: contract.Facts{Collected: true}}
	if why := Obstacle(contract.InboxCompensate, collected, ended); why != "" {
		t.Errorf("a late collection cannot be posted: %s", why)
	}
	if Obstacle(contract.InboxRefund, collected, ended) == "" {
		t.Error("money that a provider has collected can be reversed here")
	}
	if Obstacle(contract.InboxCompensate, collected, sdk.InstanceView{Variables: ended.Variables}) == "" {
		t.Error("a payment that still runs can be posted late")
	}
}
