package mpesa

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/phee/sendings"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// pushes are those of a payment. They are not repeatable: M-PESA knows no key of ours.
func (c Connector) pushes(tenant, transactionID string) sendings.Log {
	return sendings.Log{Engine: c.Engine, Channel: contract.ChannelMPESA, Tenant: tenant, Payment: transactionID}
}

// refusedBefore is a refusal that another worker got.
var refusedBefore = mpesa.Answer{Result: contract.Result{
	Outcome: contract.Rejected, Code: contract.CodeOther, Source: contract.SourceScheme, Reason: "M-PESA refused to ask the customer",
}}

// became is what is known of a payment's push. Without M-PESA's id that is a refusal in the log, or nothing.
func (c Connector) became(ctx context.Context, p Provider, t collecting) (mpesa.Answer, error) {
	if t.CheckoutID != "" {
		return p.Query(ctx, t.CheckoutID), nil
	}
	if refused, err := c.pushes(t.Tenant, t.TransactionID).Closed(ctx); !refused {
		return mpesa.Answer{}, err
	}
	return refusedBefore, nil
}

// remember has M-PESA's id of a push lead to an instance.
func (c Connector) remember(ctx context.Context, tenant, checkoutRequestID string, instance int64) error {
	_, err := c.Engine.Claim(ctx, sdk.OnceKey{Tenant: tenant, API: APICheckout, Key: checkoutRequestID}, instance)
	return err
}

// own makes sure that a push belongs to a payment, and remembers it where the push's answer came later than its callback, or never.
func (c Connector) own(ctx context.Context, tenant, transactionID, checkoutRequestID string) error {
	sender, err := c.Engine.Lookup(ctx, c.pushes(tenant, transactionID).Sender())
	if errors.Is(err, sdk.ErrNotFound) {
		return fmt.Errorf("%w: nothing was sent for it", mpesa.ErrForeign)
	}
	if err != nil {
		return err
	}
	err = c.remember(ctx, tenant, checkoutRequestID, sender.Key)
	if errors.Is(err, sdk.ErrKeyReused) {
		return fmt.Errorf("%w: it is another payment's", mpesa.ErrForeign)
	}
	return err
}
