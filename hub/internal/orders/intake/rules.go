package intake

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// rulesByFormat has the first data format in which every node knows each rules version, the newest first.
var rulesByFormat = []struct {
	format int
	rules  payment.RulesVersion
}{{8, payment.CurrentRules}, {6, payment.FourthRules}, {5, payment.ThirdRules}, {4, payment.SecondRules}}

// Rules returns the rules version of a payment that starts now. During a rolling upgrade that is the version which the old nodes know.
func Rules(ctx context.Context, client *sdk.Client) (payment.RulesVersion, error) {
	for _, version := range rulesByFormat {
		raised, err := client.WritesFormat(ctx, version.format)
		if err != nil {
			return payment.FirstRules, err
		}
		if raised {
			return version.rules, nil
		}
	}
	return payment.FirstRules, nil
}
