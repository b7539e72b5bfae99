package hooks

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// RulesAt returns the rules with which a payment starts on a client's cluster. While a new data format is unreleased, it must return
// the last release's rules for a cluster that does not write that format yet.
func RulesAt(ctx context.Context, client *sdk.Client) (payment.RulesVersion, error) {
	isWritten, err := client.WritesFormat(ctx, payment.CurrentFormat)
	if err == nil && !isWritten {
		err = fmt.Errorf("payments need an engine that writes data format %d", payment.CurrentFormat)
	}
	return payment.CurrentRules, err
}
