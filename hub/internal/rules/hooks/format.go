package hooks

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// RulesAt returns the rules with which a payment starts on a client's cluster. They are the last release's until the cluster writes
// the current data format.
func RulesAt(ctx context.Context, client *sdk.Client) (payment.RulesVersion, error) {
	if isWritten, err := client.WritesFormat(ctx, payment.CurrentFormat); isWritten || err != nil {
		return payment.CurrentRules, err
	}
	const released = payment.CurrentFormat - 1
	isWritten, err := client.WritesFormat(ctx, released)
	if err == nil && !isWritten {
		err = fmt.Errorf("payments need an engine that writes data format %d", released)
	}
	return payment.SixthRules, err
}
