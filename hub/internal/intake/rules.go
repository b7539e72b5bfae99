package intake

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// currentRulesFormat is the first data format in which every node knows [payment.CurrentRules].
const currentRulesFormat = 4

// Rules returns the rules version of a payment that starts now. During a rolling upgrade that is the version which the old nodes know.
func Rules(ctx context.Context, client *sdk.Client) (payment.RulesVersion, error) {
	raised, err := client.WritesFormat(ctx, currentRulesFormat)
	if !raised {
		return payment.FirstRules, err
	}
	return payment.CurrentRules, nil
}
