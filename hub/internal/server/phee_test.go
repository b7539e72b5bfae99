package server

import (
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
)

func TestWhoseFlowsAnswerTheScheme(t *testing.T) {
	for _, c := range []struct {
		pays, setting string
		phee          bool
	}{
		{"", "", false},
		{"my-transfer", "", false},
		{"my-transfer-{dfspid}", "", false},
		{"PayerFundTransfer-{dfspid}", "", true},
		{"payer-fund-transfer-greenbank", "", true},
		{"my-transfer", "phee", true},
		{"PayerFundTransfer-{dfspid}", "payhub", false},
	} {
		tenant := config.Tenant{ID: "greenbank", Scheme: "mojaloop", Flows: map[string]string{"payment-transfer": c.pays}, Mojaloop: config.Mojaloop{Flows: c.setting}}
		if usesPheeFlows(tenant) != c.phee {
			t.Errorf("%+v does not hold", c)
		}
	}
}
